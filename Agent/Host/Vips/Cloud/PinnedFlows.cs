using System.Collections.Concurrent;
using System.Net;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Agent.Linux.Resets;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Logging;

namespace ClusterPortal.Agent.Host.Vips.Cloud;

/// <summary>
/// A cloud's load balancer may keep sending open connections to the previous owner, whose VIP filter drops them. This resets those that
/// <see cref="SocketResets"/> cannot: the ones that IPVS or NAT forwarded, and all after a lost lease. No call blocks.
/// </summary>
internal sealed partial class PinnedFlows(IKernel kernel, ILogger log) : IDisposable
{
    /// <summary>A VIP that only restarts is back by then.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(2);

    /// <summary>A load balancer that does move open connections has done so by then, and the new owner continues them.</summary>
    private static readonly TimeSpan GraceWithSync = TimeSpan.FromSeconds(20);

    private static readonly TimeSpan Duration = TimeSpan.FromHours(2);
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly Lazy<Worker> _worker = new(() => new Worker("pinned flows"));
    private readonly Dictionary<string, IReadOnlyList<IpResource>> _served = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<IPAddress, Instant> _leftAt = new();
    private readonly List<ResetResponder> _responders = [];
    private (HashSet<(int Link, IPAddress Vip)> Places, ClusterTopology? Topology) _answered = ([], null);
    private string? _refusal;
    private volatile ClusterTopology? _topology;

    public void Follow(ClusterTopology topology) => _topology = topology;

    /// <summary>From the loop's thread. A VIP that is back gets no more resets once this returns.</summary>
    public void Serve(ServedVips served)
    {
        if (!_leftAt.IsEmpty)
        {
            foreach (var vip in served.Vips)
                _leftAt.TryRemove(AddressOf(vip), out _);
        }

        if (_served.Remove(served.Group, out var before) && _topology!.Groups.Any(g => g.ProbePort is not null && g.Name == served.Group))
        {
            foreach (var address in before.Select(AddressOf).Except(served.Vips.Select(AddressOf)))
                _leftAt[address] = LeaseClock.Now;
            if (!_leftAt.IsEmpty && !_worker.IsValueCreated)
                _worker.Value.PostAt(LeaseClock.Now + Interval, Reconcile);
        }

        if (served.Vips.Count > 0)
            _served[served.Group] = served.Vips;
    }

    public void Dispose()
    {
        if (_worker.IsValueCreated)
            _worker.Value.Dispose();
        Close();
    }

    private static IPAddress AddressOf(IpResource vip) => IPAddress.Parse(vip.Address);

    private void Reconcile()
    {
        var (topology, now) = (_topology!, LeaseClock.Now);
        _worker.Value.PostAt(now + Interval, Reconcile);
        foreach (var old in _leftAt.Where(left => left.Value + Duration < now))
            _leftAt.TryRemove(old);
        var due = (from declared in topology.Groups
                   where declared.ProbePort is not null
                   let grace = declared.Resources.Any(r => r is DirectorResource { SyncDaemon: not null }) ? GraceWithSync : Grace
                   from vip in declared.Resources.OfType<IpResource>()
                   where _leftAt.TryGetValue(AddressOf(vip), out var at) && at + grace <= now
                   select vip).ToList();
        try
        {
            // The lease was often lost with the network, so the interface may return later, and with another index.
            Answer(due.Count == 0 ? [] : [.. ServiceAddresses.ResolveAll(due, kernel).Where(place => place.Link is not null)
                .Select(place => (place.Link!.Index, place.Address!.Address))], topology, now);
            _refusal = null;
        }
        catch (KernelException e)
        {
            if (e.Message != _refusal)
                LogRefused(_refusal = e.Message);
        }
    }

    private void Answer(HashSet<(int Link, IPAddress Vip)> places, ClusterTopology topology, Instant now)
    {
        if (_answered.Places.SetEquals(places) && ReferenceEquals(_answered.Topology, topology))
            return;
        Close();
        _answered = ([], null);
        foreach (var link in places.GroupBy(place => place.Link, place => place.Vip))
            Open(link.Key, [.. link], topology, now);
        _answered = (places, topology);
    }

    private void Open(int link, HashSet<IPAddress> vips, ClusterTopology topology, Instant now)
    {
        var isStranded = StrandedConnections.Of(vips, topology, kernel.Addresses);
        _responders.Add(new(link, vips, local => isStranded(local) && _leftAt.TryGetValue(local.Address, out var at) && at < now));
    }

    private void Close()
    {
        _responders.ForEach(responder => responder.Dispose());
        _responders.Clear();
    }

    [LoggerMessage(LogLevel.Warning, "connections that the load balancer still sends to this node get no reset: {Reason}")]
    private partial void LogRefused(string reason);
}
