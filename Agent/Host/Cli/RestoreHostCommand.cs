using System.CommandLine;
using System.Net;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Host.Directing;
using ClusterPortal.Agent.Host.Inspection.CutOver;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Host.State.Control;
using ClusterPortal.Agent.Host.Vips;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Cli;

/// <summary><c>restore-host</c>: what removing the package runs after the agent has stopped.</summary>
internal static class RestoreHostCommand
{
    public static Command Build()
    {
        var directory = AgentCommandLine.StateDirOption();
        var command = new Command("restore-host", "After the agent has stopped: remove its IPVS services, loopback VIPs and sysctls.")
        {
            directory,
        };
        command.SetAction(parsed =>
        {
            try
            {
                if (Directory.Exists(parsed.GetRequiredValue(directory)))
                    Restore(StateDirectory.Open(parsed.GetRequiredValue(directory)));
                return ExitCodes.Ok;
            }
            catch (Exception e) when (e is KernelException or IOException or UnauthorizedAccessException)
            {
                throw new AgentException($"The host was not fully restored: {e.Message}. Fix that and run this again as root.", e);
            }
        });
        return command;
    }

    private static void Restore(StateDirectory state)
    {
        if (IsRunning(state))
            throw new AgentException("The agent is running and would apply its settings again. First: systemctl stop clusterportal-agent");
        if (new CutOverFile(state).Load().Record is { Observing: true })
            return; // all that is on the host belongs to the predecessor
        using var kernel = new LinuxKernel();
        var vips = DeclaredVips(state);
        if (ActiveVip(kernel, state, vips) is { } vip)
        {
            throw new AgentException($"Nothing was changed: the VIP {vip} is on this host, so another program may be serving it. "
                + "If a killed agent left it there, start and stop the agent, then run this again.");
        }

        if (kernel.Gate.Supported)
            kernel.Gate.Remove();
        kernel.Links.Remove(BgpRouting.RouteDevice);
        kernel.Links.Remove(BgpRouting.ClaimDevice);
        kernel.Links.Remove(BgpRouting.AcceptDevice);
        var links = kernel.Links.List();
        foreach (var link in links.Where(link => vips.Any(one => one.VirtualMac is not null && VirtualMacs.Matches(link, one, links))))
            kernel.Links.Remove(link.Name);
        if (HostRestoration.Run(kernel, state) is { Count: > 0 } refused)
            throw new AgentException($"The host was not fully restored: {string.Join("; ", refused)}. Fix that and run this again.");
    }

    private static bool IsRunning(StateDirectory state)
    {
        try
        {
            ControlClient.Ask(state.Path, new ControlRequest("incarnation"));
            return true;
        }
        catch (AgentException e) when (e.ExitCode == ExitCodes.NotRunning)
        {
            return false;
        }
    }

    private static IReadOnlyList<IpResource> DeclaredVips(StateDirectory state) =>
        state.ReadIdentity() is { } identity && state.ReadRevision() is { } revision
            && RevisionAcceptance.Judge(revision, held: null, identity).Topology is { } topology
            ? VipFilterControl.VipsOf(topology, identity.Node)
            : [];

    private static IPAddress? ActiveVip(LinuxKernel kernel, StateDirectory state, IReadOnlyList<IpResource> declared)
    {
        var vips = declared.Select(vip => IPAddress.TryParse(vip.Address, out var address) ? address : IPAddress.None).ToHashSet();
        var silent = new DirectorMemory(state.DirectorFile).Notes.Addresses;
        return kernel.Addresses.List()
            .Where(a => a.Interface != "lo" && !silent.Contains($"{a.Address} {a.Interface}"))
            .Select(a => a.Address).FirstOrDefault(vips.Contains);
    }
}
