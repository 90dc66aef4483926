using System.Text.Json;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Files;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Shell.Portal;

/// <summary>Which portal to use, how to verify it and how to sign in: from <c>login</c>, overridden by the environment.</summary>
internal sealed record Login(string Url, string Token, string? CaFile = null, string? Fingerprint = null)
{
    private const int LongestFile = 64 * 1024;

    /// <summary>The RuntimeDirectory of clusterportal-server.service, which only root and the portal can enter.</summary>
    private const string LocalFolder = "/run/clusterportal-server";

    public static string FilePath => Variable("CLUSTERPORTAL_CONFIG") ?? Path.Combine(
        Variable("XDG_CONFIG_HOME") ?? Path.Combine(
            Environment.GetFolderPath(Environment.SpecialFolder.UserProfile, Environment.SpecialFolderOption.DoNotVerify), ".config"),
        "clusterportal", "login.json");

    public static string? Variable(string name) => Environment.GetEnvironmentVariable(name) is { Length: > 0 } value ? value : null;

    /// <value>The user has chosen a portal, which wins over whatever runs on this machine.</value>
    public static bool IsExplicit => Variable("CLUSTERPORTAL_URL") is not null || File.Exists(FilePath);

    /// <value>A portal runs on this machine, and the user may read its token.</value>
    public static bool IsLocal => File.Exists(LocalFolder + "/token");

    public static Login Load()
    {
        var (url, token) = (Variable("CLUSTERPORTAL_URL")?.TrimEnd('/'), TokenFromEnvironment());
        if (!IsExplicit && IsLocal)
            return new($"unix:{LocalFolder}/socket", token ?? ReadToken(LocalFolder + "/token"));
        var stored = Stored();
        // The stored token must not be sent to another portal.
        if (url is not null && url != stored?.Url)
            stored = null;
        (url, token) = (url ?? stored?.Url, token ?? stored?.Token);
        if (url is null || token is null)
        {
            var reason = url is null ? WhyNoPortal() : "You are not logged in to the portal in CLUSTERPORTAL_URL.";
            throw new CliException(ExitCode.Denied,
                $"{reason} To log in, run \"clusterportal login URL\", or set CLUSTERPORTAL_URL and CLUSTERPORTAL_TOKEN.");
        }

        var (ca, fingerprint) = (Variable("CLUSTERPORTAL_CA_FILE"), Variable("CLUSTERPORTAL_FINGERPRINT"));
        return (ca ?? fingerprint) is null ? new(url, token, stored?.CaFile, stored?.Fingerprint) : new(url, token, ca, fingerprint);
    }

    public static string? TokenFromEnvironment() => Variable("CLUSTERPORTAL_TOKEN") is { } token ? CheckToken(token, "CLUSTERPORTAL_TOKEN")
        : Variable("CLUSTERPORTAL_TOKEN_FILE") is { } file ? ReadToken(file) : null;

    public static string ReadToken(string file) =>
        CheckToken(InputText.Read(LocalFiles.Read(file, LongestFile)), file == LocalFiles.StandardInput ? "Standard input" : file);

    /// <summary>Keeps a password or a key that was given by mistake from being sent.</summary>
    public static string CheckToken(string text, string source) =>
        text.Trim() is ['c', 'p', '_', ..] token && token.All(c => c is > ' ' and <= '~') ? token
            : throw new CliException(ExitCode.Denied,
                $"{source} does not hold an API token, which is one word that starts with cp_. "
                + "Create one in the dashboard under Administration.");

    public void Save() => LocalFiles.ReplacePrivate(FilePath, JsonSerializer.Serialize(this, CliJson.Default.Login) + "\n");

    public override string ToString() => Url;

    private static string WhyNoPortal()
    {
        var hasPortal = File.Exists("/usr/sbin/clusterportal-server");
        if (hasPortal && Environment.IsPrivilegedProcess)
            return "The portal on this machine is not running. See \"systemctl status clusterportal-server\".";
        if (hasPortal)
            return "You are not logged in. On this machine, only root needs no login.";
        return ThisNode.Read() switch
        {
            { Portal: { } portal } => $"This command needs the portal {portal}. On its machine, root needs no login.",
            { } node => $"This command needs a portal, and the cluster {node.Cluster} has none. \"adopt\" gives it one.",
            null => "You are not logged in.",
        };
    }

    private static Login? Stored()
    {
        if (!File.Exists(FilePath))
            return null;
        try
        {
            var login = JsonSerializer.Deserialize(LocalFiles.Read(FilePath, LongestFile), CliJson.Default.Login);
            return login is { Url: not null, Token: { } token }
                ? login with { Token = CheckToken(token, FilePath) } : throw new JsonException();
        }
        catch (JsonException)
        {
            throw new CliException(ExitCode.Denied, $"{FilePath} is damaged. Run \"clusterportal login URL\" to replace it.");
        }
    }
}
