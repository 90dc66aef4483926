using System.Text.RegularExpressions;
using ClusterPortal.Agent.Host.Platform.Errors;

namespace ClusterPortal.Agent.Host.Resources.Databases;

/// <summary>How PostgreSQL's programs reach the primary, by a copy's own primary_conninfo.</summary>
internal sealed partial record PostgresLogin(string Connection, Dictionary<string, string> Environment)
{
    public static PostgresLogin Of(PostgresServer server)
    {
        if (!Directory.Exists(server.Settings))
        {
            throw new AgentException($"Nothing was changed: {server.Settings} is missing, and with it this node's settings. Put the "
                + "directory back, or run initdb and add the settings of the guide. Then run rebuild again.");
        }

        var setting = server.Setting("primary_conninfo");
        if (!setting.Ok)
            throw new AgentException($"postgres -C primary_conninfo failed: {setting.Failure}\nFix the cause, and run the command again.");
        var (connection, password) = ForBackup(setting.Output.Trim());
        var environment = new Dictionary<string, string>(StringComparer.Ordinal)
        {
            ["PGCONNECT_TIMEOUT"] = "10",
            ["PGDATABASE"] = "replication", // under this name a standby finds its password in .pgpass
        };
        if (password is not null)
            environment["PGPASSWORD"] = password;
        return new(connection, environment);
    }

    /// <summary>
    /// Other users can read arguments, so the password leaves the connection string. Under the node's own name, the backup would count as
    /// a synchronous standby.
    /// </summary>
    internal static (string Connection, string? Password) ForBackup(string conninfo)
    {
        if (conninfo.Contains("sslpassword", StringComparison.Ordinal))
            throw new AgentException("Other users could read the sslpassword of primary_conninfo. Move it to a connection service file.");
        if (conninfo.StartsWith("postgres", StringComparison.Ordinal))
        {
            var inUri = UriPassword().Match(conninfo).Groups["value"];
            var uri = UriPassword().Replace(conninfo, "").TrimEnd('&', '?');
            return (uri + (uri.Contains('?', StringComparison.Ordinal) ? '&' : '?') + "application_name=clusterportal-rebuild"
                + "&replication=true&tcp_user_timeout=0", inUri.Success ? Uri.UnescapeDataString(inUri.Value) : null);
        }

        var pairs = Pair().Matches(conninfo).ToLookup(pair => pair.Groups["name"].Value == "password");
        return (string.Join(' ', pairs[false]) + " application_name=clusterportal-rebuild replication=true tcp_user_timeout=0",
            pairs[true].Select(pair => string.Concat(pair.Groups["char"].Captures)).LastOrDefault());
    }

    [GeneratedRegex(@"(?<name>\w+)\s*=\s*(?:'(?:\\(?<char>.)|(?<char>[^'\\]))*'|(?:\\(?<char>.)|(?<char>[^\s\\]))*)",
        RegexOptions.None, 1_000)]
    private static partial Regex Pair();

    [GeneratedRegex(@"(?<=://[^:/@]*):(?<value>[^@/]*)(?=@)|(?<=[?&])password=(?<value>[^&]*)&?", RegexOptions.None, 1_000)]
    private static partial Regex UriPassword();
}
