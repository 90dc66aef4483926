using System.CommandLine;
using ClusterPortal.Agent.Host.Peers.Portal;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Cli;

/// <summary>The options by which <c>enroll</c> and <c>adopt</c> reach a portal with a one-time token.</summary>
internal sealed class PortalOptions
{
    private const int LongestToken = 1024;

    private readonly Option<string> _portal = new("--portal")
    {
        Description = "https://portal.example, or unix:/path.",
        Required = true,
        HelpName = "url",
    };
    private readonly Option<string?> _token =
        new("--token") { Description = "The one-time token. Other users can see it in the process list." };
    private readonly Option<string?> _tokenFile = new("--token-file") { Description = "A file with the token, or - for standard input." };
    private readonly Option<string?> _fingerprint =
        new("--fingerprint") { Description = "Trust the portal by its public key: sha256//BASE64." };
    private readonly Option<string?> _caFile =
        new("--ca-file") { Description = "Trust the portal by this CA certificate (PEM). The agent keeps a copy for later connections." };
    private readonly Option<string> _directory = AgentCommandLine.StateDirOption();
    private readonly Option<string?> _config = SettingsOption.Create();

    public Command Command(string name, string description) =>
        new(name, description) { _portal, _token, _tokenFile, _fingerprint, _caFile, _directory, _config };

    /// <param name="join">Gets the state directory, the portal and the token.</param>
    public async Task JoinAsync(ParseResult parsed, Func<StateDirectory, PortalAddress, string, Task> join)
    {
        var secret = (parsed.GetValue(_token), parsed.GetValue(_tokenFile)) switch
        {
            ({ } given, null) => given,
            (null, { } file) => ReadToken(file),
            _ => throw new AgentException("Give the token with either --token or --token-file.", ExitCodes.Usage),
        };
        var settings = SettingsOption.ReadAndReport(parsed.GetValue(_config), parsed.GetRequiredValue(_directory));
        var ca = parsed.GetValue(_caFile);
        var trust = new PortalTrust(parsed.GetValue(_fingerprint), ca ?? settings.CaFile) { KeepsCa = ca is not null };
        var address = PortalAddress.Parse(parsed.GetRequiredValue(_portal), trust, settings.Proxy);
        if (trust.Fingerprint is { } pin && !(PortalFingerprint.IsValid(pin) && address.Root.Scheme == Uri.UriSchemeHttps))
        {
            throw new AgentException(
                "--fingerprint takes sha256// and 44 characters of base64, and needs an https URL. Copy both from the dashboard.",
                ExitCodes.Usage);
        }

        if (ca is not null && address.Root.Scheme != Uri.UriSchemeHttps)
            throw new AgentException($"--ca-file cannot verify {address.Text}. Use the portal's https URL.", ExitCodes.Usage);
        await join(StateDirectory.Open(parsed.GetRequiredValue(_directory)), address, secret);
        if (ca is not null && settings.CaFile is { } configured && configured != ca)
            await Console.Error.WriteLineAsync($"agent.conf makes the agent trust {configured} instead. If that is outdated, remove it.");
        if (settings.Portal is { } other && PortalAddress.Parse(other).Root != address.Root)
            await Console.Error.WriteLineAsync($"agent.conf makes the agent connect to {other}. If that is outdated, change it.");
    }

    private static string ReadToken(string file)
    {
        try
        {
            using var reader = InputText.Open(file == "-" ? Console.OpenStandardInput() : File.OpenRead(file));
            var text = new char[LongestToken];
            return new string(text, 0, reader.ReadBlock(text)).Trim() is { Length: > 0 } token ? token
                : throw new AgentException($"--token-file {file} is empty. Put the token from the dashboard there.");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new AgentException($"--token-file {file} cannot be read: {e.Message} Check the path and its permissions.", e);
        }
    }
}
