using System.Net;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Daemon.Loop;

/// <summary>The state of each VIP that this node may hold, for its report. Used by the loop's thread alone.</summary>
internal sealed class AddressReports(string node, LoopParts parts)
{
    /// <summary>How often the routes are read for VIPs that name no interface. A start always reads them anew.</summary>
    private static readonly TimeSpan ResolveInterval = TimeSpan.FromSeconds(5);

    private ClusterTopology? _topology;
    private List<(IpResource Resource, IPAddress Address)> _vips = [];
    private volatile Dictionary<string, string?> _routed = new(StringComparer.Ordinal);
    private volatile bool _resolving;
    private Instant _resolveAt;

    public List<AddressReport> At(Instant now, ClusterTopology topology)
    {
        Follow(now, topology);
        var held = parts.Keeper.Held.DistinctBy(a => a.Address).ToDictionary(a => a.Address, a => a.Interface);
        var reports = new List<AddressReport>(_vips.Count);
        foreach (var (resource, address) in _vips)
        {
            var open = parts.Gate.IsOpen(address) && now < parts.Lease.End;
            reports.Add(new AddressReport
            {
                Address = resource.Address,
                Interface = held.GetValueOrDefault(address) ?? resource.Device ?? _routed.GetValueOrDefault(resource.Address),
                Set = held.ContainsKey(address),
                GateOpen = open,
                GateRemainingMs = open && parts.Gate.Supported ? (parts.Lease.End - now).TotalMilliseconds : null,
            });
        }

        return reports;
    }

    private void Follow(Instant now, ClusterTopology topology)
    {
        if (!ReferenceEquals(topology, _topology))
        {
            _topology = topology;
            _vips = [.. VipFilterControl.VipsOf(topology, node)
                .Select(r => (r, IPAddress.TryParse(r.Address, out var a) ? a : IPAddress.None))];
            _resolveAt = now;
        }

        if (_resolving || now < _resolveAt)
            return;
        _resolveAt = now + ResolveInterval;
        var unnamed = _vips.Select(v => v.Resource).Where(r => r.Device is null).ToList();
        if (unnamed.Count == 0)
            return;
        _resolving = true;
        parts.Keeper.Resolve(unnamed, resolved =>
        {
            _routed = resolved.DistinctBy(r => r.Resource.Address, StringComparer.Ordinal)
                .ToDictionary(r => r.Resource.Address, r => r.Address?.Interface, StringComparer.Ordinal);
            _resolving = false;
        });
    }
}
