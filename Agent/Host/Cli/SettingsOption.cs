using System.CommandLine;
using ClusterPortal.Agent.Host.Daemon.Settings;
using ClusterPortal.Agent.Host.Peers.Portal;
using ClusterPortal.Agent.Host.State;

namespace ClusterPortal.Agent.Host.Cli;

/// <summary><c>--config</c>, and what its settings mean for the portal connection.</summary>
internal static class SettingsOption
{
    public static Option<string?> Create() => new("--config")
    {
        Description = $"The settings file. With the default state directory, {AgentSettings.DefaultFile} is read if it exists.",
        HelpName = "file",
    };

    // A second agent on this machine, such as a probe, must not take the first one's portal or watchdog.
    public static AgentSettings Read(string? file, string stateDirectory) => AgentSettings.Read(file ?? (
        Path.GetFullPath(stateDirectory).TrimEnd('/') == StateDirectory.DefaultPath && File.Exists(AgentSettings.DefaultFile)
            ? AgentSettings.DefaultFile
            : null));

    public static AgentSettings ReadAndReport(string? file, string stateDirectory)
    {
        var settings = Read(file, stateDirectory);
        foreach (var problem in settings.Problems)
            Console.Error.WriteLine("clusterportal-agent: " + problem);
        return settings;
    }

    /// <returns>Null: this agent works without a portal.</returns>
    public static PortalAddress? PortalOf(AgentSettings settings, StateDirectory state, AgentIdentity identity)
    {
        // A CA replaces the pin: it has to cover renewals as well.
        var ca = settings.CaFile ?? state.FindCa();
        var trust = new PortalTrust(ca is null ? state.ReadFingerprint() : null, ca)
        {
            Remember = state.WriteFingerprint,
        };
        return (settings.Portal ?? identity.Portal) is { } url ? PortalAddress.Parse(url, trust, settings.Proxy) : null;
    }
}
