using System.Net;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Vips;

/// <summary>
/// The declared VIPs that this node knows to be the cluster's, stored so that a restart does not probe them again. Safe from any thread.
/// </summary>
internal sealed class AcceptedVips
{
    private readonly Lock _lock = new();
    private readonly StateDirectory _state;
    private readonly Worker _disk;
    private readonly HashSet<IPAddress> _addresses;
    private bool _stored;
    private bool _storing;

    public AcceptedVips(StateDirectory state, Worker disk)
    {
        (_state, _disk) = (state, disk);
        var stored = state.ReadAcceptedVips();
        _stored = stored is not null;
        StartedWithoutFile = stored is null;
        _addresses = [.. (stored ?? []).Select(text => IPAddress.TryParse(text, out var address) ? address : IPAddress.None)];
    }

    public bool StartedWithoutFile { get; }

    public static HashSet<IPAddress> Declared(ClusterTopology topology) =>
        [.. topology.Groups.SelectMany(group => group.Resources.OfType<IpResource>()).Select(vip => IPAddress.Parse(vip.Address))];

    public bool Contains(IPAddress address)
    {
        lock (_lock)
            return _addresses.Contains(address);
    }

    public void Add(IEnumerable<IPAddress> addresses) => Change(() => _addresses.UnionWith(addresses));

    /// <summary>Forgets the VIPs that are no longer declared, because another host may be given them.</summary>
    public void Follow(ClusterTopology topology) => Change(() => _addresses.IntersectWith(Declared(topology)));

    private void Change(Action change)
    {
        lock (_lock)
        {
            var before = _addresses.Count;
            change();
            _stored &= _addresses.Count == before;
            if (_stored || _storing)
                return;
            _storing = true;
        }

        _disk.Post(Store);
    }

    private void Store()
    {
        string[] addresses;
        lock (_lock)
            (addresses, _stored, _storing) = ([.. _addresses.Select(address => address.ToString())], true, false);
        try
        {
            _state.WriteAcceptedVips(addresses);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            lock (_lock)
                _stored = false; // the next change tries again; until then a restart costs one more probe
        }
    }
}
