using ClusterPortal.Agent.Linux.Announce;
using ClusterPortal.Agent.Linux.Gate;
using ClusterPortal.Agent.Linux.Ipvs;
using ClusterPortal.Agent.Linux.Netlink;
using ClusterPortal.Agent.Linux.Route;
using ClusterPortal.Agent.Linux.Settings;

namespace ClusterPortal.Agent.Linux;

/// <summary>The real kernel, by netlink and packet sockets. No process is started.</summary>
public sealed class LinuxKernel : IKernel
{
    private readonly NetlinkClient _route = new(NetlinkConstants.Route);
    private readonly LinuxGate _gate;
    private readonly LinuxIpvs _ipvs;
    private readonly LinuxAnnouncer _announcer;

    /// <summary>For the network namespace of the calling thread.</summary>
    /// <param name="filterIsTaken">Another agent has the VIP filter, so this kernel offers none.</param>
    /// <exception cref="KernelException">No netlink sockets: not even reading would work.</exception>
    public LinuxKernel(bool filterIsTaken = false)
    {
        var links = new LinuxLinks(_route);
        Links = links;
        Addresses = new LinuxAddresses(_route, links);
        Routes = new LinuxRoutes(_route, links);
        _gate = new LinuxGate(isTaken: filterIsTaken);
        _ipvs = new LinuxIpvs();
        _announcer = new LinuxAnnouncer(links, Addresses, Settings);
        Tunnels = new LinuxTunnels(_route, links);
    }

    public ILinks Links { get; }

    public IAddresses Addresses { get; }

    public IRoutes Routes { get; }

    public IGate Gate => _gate;

    public IIpvs Ipvs => _ipvs;

    public ISettings Settings { get; } = new LinuxSettings();

    public ITunnels Tunnels { get; }

    public IAnnouncer Announcer => _announcer;

    public Privileges Privileges => field ??= Privileges.Probe(_route);

    public void Dispose()
    {
        _route.Dispose();
        _gate.Dispose();
        _ipvs.Dispose();
        _announcer.Dispose();
    }
}
