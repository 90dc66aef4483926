using System.Collections.Frozen;
using System.Net;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Vips;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Directing;

/// <summary>Keeps this host's <see cref="ForwardingPlan"/> in step with the topology, its addresses and the drains. One thread.</summary>
internal sealed class HostForwarding(string node, IKernel kernel, ForwardingKeeper keeper)
{
    private readonly RecentRemovals _removals = new();
    private ClusterTopology _topology = new() { Name = "" };
    private DeclaredServices _services = DeclaredServices.None;
    private ForwardingPlan _plan = ForwardingPlan.Nothing;
    private volatile FrozenSet<IPAddress> _own = [];
    private volatile IReadOnlyList<Sentence> _trouble = [];
    private bool _isPlanStale;

    /// <summary>The plan names interfaces, and one may be renamed without a change of its addresses.</summary>
    private HashSet<(string Interface, IPAddress Address)> _places = [];

    /// <value>Readable from any thread.</value>
    public IReadOnlySet<IPAddress> OwnAddresses => _own;

    /// <value>Readable from any thread.</value>
    public IReadOnlyList<Sentence> Trouble => _trouble;

    /// <value>Whether persistent clients must leave the servers with weight 0. The next <see cref="Keep"/> applies it.</value>
    public bool ExpiresTemplates { get; set; }

    public void Follow(ClusterTopology topology, DeclaredServices services, Instant now)
    {
        _removals.Follow(_services, services, now);
        _topology = topology;
        _services = services;
        _isPlanStale = true;
        UpdatePlan();
    }

    /// <summary>A standby that was a real server goes on accepting what the owner sends it, and must not balance that again.</summary>
    public DeclaredService ForStandby(DeclaredService declared) => _removals.AddTo(declared, only: _own);

    /// <returns>Whether the drain of a removed server has ended.</returns>
    public bool EndDrains(Instant now)
    {
        var hasEnded = _removals.Expire(now);
        _isPlanStale |= hasEnded;
        return hasEnded;
    }

    /// <returns>What others had changed, and is repaired now.</returns>
    /// <exception cref="IOException">The earlier values cannot be recorded.</exception>
    public IReadOnlyList<Sentence> Keep()
    {
        UpdatePlan();
        var findings = keeper.Keep(ExpiresTemplates ? _plan with { Defaults = ForwardingPlan.ExpirySettings } : _plan);
        _trouble = findings.Trouble;
        return findings.Drift;
    }

    private void UpdatePlan()
    {
        var places = kernel.Addresses.List().Select(one => (one.Interface, one.Address)).ToHashSet();
        if (!_isPlanStale && places.SetEquals(_places))
            return;
        var own = places.Select(one => one.Address).ToFrozenSet();
        _places = places;
        _own = own;
        _removals.YieldTo(_services, own);
        var interfaces = new Dictionary<IPAddress, string?>();
        var services = _services.All.Select(declared => _removals.AddTo(declared)).ToList();
        _plan = ForwardingPlan.For(services, _topology.MayDirect(node), own, InterfaceFor)
            .WithQuietParents(VirtualMacs.Of(_topology, node));
        _isPlanStale = false;

        string? InterfaceFor(IPAddress address)
        {
            if (!interfaces.ContainsKey(address))
                interfaces[address] = kernel.Addresses.InterfaceFor(address);
            return interfaces[address];
        }
    }
}
