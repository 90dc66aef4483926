using System.Text.RegularExpressions;
using ClusterPortal.Agent.Core.Promotion;
using ClusterPortal.Agent.Host.Platform.Programs;

namespace ClusterPortal.Agent.Host.Resources.Databases;

/// <summary>Asks a server whether it works, for when its OCF agent cannot tell.</summary>
internal sealed partial class PostgresHealth(PostgresServer server)
{
    // Exit codes of pg_isready. A server that refuses a login still counts as accepting.
    private const int Accepting = 0;
    private const int StartingOrStopping = 1;

    /// <inheritdoc cref="IDatabase.Ask"/>
    public ServerAnswer Ask(TimeSpan longest)
    {
        var query = server.RunQuery(server.Port, "select pg_is_in_recovery() from pg_control_system()", longest);
        if (query.Ok)
        {
            var role = query.Output.Trim() == "t" ? ServerCondition.Standby : ServerCondition.Primary;
            return new(role, new PostgresLog(server).SettingsError());
        }

        if (query.ExitCode is null)
            return new(query.WasPrevented || !CanRunClient() ? ServerCondition.Unasked : ServerCondition.Silent);
        // pg_isready would take that refusal for the absence of a server.
        if (query.Errors.Contains("could not fork new process", StringComparison.Ordinal))
            return new(ServerCondition.Refusing, query.Said);
        // In every language, a server that has lost its data names one of its files.
        if (DataFile().IsMatch(query.Errors))
            return new(ServerCondition.Failed);
        return (Ping().ExitCode, server.ReadControlData().State) switch
        {
            (Accepting, PostgresControlData.RunningPrimary) => new(ServerCondition.Primary, query.Said),
            (Accepting, PostgresControlData.RunningStandby) => new(ServerCondition.Standby, query.Said),
            (Accepting or StartingOrStopping or null, _) => new(ServerCondition.Silent),
            _ => new(ServerCondition.Failed),
        };
    }

    /// <summary>The same programs and user look-ups as for a query, but without the server.</summary>
    private bool CanRunClient() => ProgramRun.IsPrompt(server.AsUser(server.Program("psql"), "--version"));

    private ProgramEnd Ping()
    {
        var call = server.AsUser([server.Program("pg_isready"), "-t", "0", "-d", "postgres", .. server.Address(server.Port)]);
        return ProgramRun.Run(call, PostgresServer.QueryTimeout);
    }

    [GeneratedRegex(@"\b(?:global|base)/(?:[0-9]|pg_)", RegexOptions.None, 1_000)]
    private static partial Regex DataFile();
}
