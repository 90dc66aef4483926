using System.CommandLine;
using System.Net;
using ClusterPortal.Agent.Host.Directing;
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
    private const string Description = "After the agent has stopped: remove its VIP filter, IPVS services, loopback VIPs and sysctls.";

    public static Command Build()
    {
        var directory = AgentCommandLine.StateDirOption();
        var command = new Command("restore-host", Description) { directory };
        command.SetAction(parsed =>
        {
            try
            {
                var path = parsed.GetRequiredValue(directory);
                if (Directory.Exists(path))
                    Restore(StateDirectory.Open(path));
                else
                    RestoreWithoutState(path);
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
        if (StoredVips.IsObserver(state))
            return; // all that is on the host belongs to the predecessor
        using var kernel = new LinuxKernel();
        var (vips, deadtime) = StoredVips.Of(state);
        RemoveFilter(kernel, state.Path, deadtime);
        if (ActiveVip(kernel, state, vips) is { } vip)
        {
            throw new AgentException($"The agent no longer filters any VIP. Its IPVS services, loopback VIPs and sysctls stay, because "
                + $"the VIP {vip} is on this host and another program may need them. To remove them, run this again when it has left.");
        }

        kernel.Links.Remove(BgpRouting.RouteDevice);
        kernel.Links.Remove(BgpRouting.ClaimDevice);
        kernel.Links.Remove(BgpRouting.AcceptDevice);
        var links = kernel.Links.List();
        foreach (var link in links.Where(link => vips.Any(one => one.VirtualMac is not null && VirtualMacs.Matches(link, one, links))))
            kernel.Links.Remove(link.Name);
        if (HostRestoration.Run(kernel, state) is { Count: > 0 } refused)
            throw new AgentException($"The host was not fully restored: {string.Join("; ", refused)}. Fix that and run this again.");
    }

    // A container's filter is in the host's kernel, and outlives the volume.
    private static void RestoreWithoutState(string path)
    {
        using var kernel = new LinuxKernel();
        RemoveFilter(kernel, path, StoredVips.None.Deadtime);
    }

    private static void RemoveFilter(LinuxKernel kernel, string path, TimeSpan deadtime)
    {
        if (!ExpiredFilter.TryRemove(kernel, path, deadtime))
            Console.Error.WriteLine("The VIP filter stays, because another agent on this host uses it.");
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

    private static IPAddress? ActiveVip(LinuxKernel kernel, StateDirectory state, IReadOnlyList<IpResource> declared)
    {
        var vips = declared.Select(vip => IPAddress.TryParse(vip.Address, out var address) ? address : IPAddress.None).ToHashSet();
        var silent = new DirectorMemory(state.DirectorFile).Notes.Addresses;
        return kernel.Addresses.List()
            .Where(a => a.Interface != "lo" && !silent.Contains($"{a.Address} {a.Interface}"))
            .Select(a => a.Address).FirstOrDefault(vips.Contains);
    }
}
