using System.Collections.Concurrent;
using System.Net;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Host.State.Events;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Agent.Linux.Time;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Networking;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Logging;

namespace ClusterPortal.Agent.Host.Vips.Bgp;

/// <summary>
/// Keeps the VIPs of active-active groups on the route device. Their lifetime follows the agent's loop instead of the lease, so they stay
/// without quorum and expire behind a hung agent. Safe from any thread, and never blocks the loop.
/// </summary>
/// <param name="changed">The reports have changed.</param>
internal sealed partial class AnycastVips(IKernel kernel, EventLog events, Action changed, ILogger log) : IDisposable
{
    /// <summary>How long the node still forwards after a withdrawal, while the routers converge.</summary>
    private static readonly TimeSpan Drain = TimeSpan.FromSeconds(30);

    private readonly ConcurrentDictionary<string, List<IpResource>> _wanted = new(StringComparer.Ordinal);
    private readonly Lazy<Worker> _worker = new(() => new Worker("anycast", realTime: true, RealTime.BelowTheLoop));
    private volatile IReadOnlyList<AddressReport> _reports = [];
    private volatile int _deadtimeMs;
    private HashSet<InterfaceAddress> _set = [];
    private int _queued;

    public IReadOnlyList<AddressReport> Reports => _reports;

    public void Follow(ClusterTopology topology) => _deadtimeMs = topology.Timing.DeadtimeMs;

    public void Serve(ServedVips served)
    {
        if (served.Vips is [{ OnEveryMember: true }, ..])
            _wanted[served.Group] = [.. served.Vips];
        else if (!_wanted.TryRemove(served.Group, out _))
            return;
        WriteSoon();
    }

    /// <summary>The loop is alive. It calls this at least once a second.</summary>
    public void Renew()
    {
        if (!_wanted.IsEmpty)
            WriteSoon();
    }

    public void Dispose()
    {
        if (!_worker.IsValueCreated)
            return;
        _worker.Value.TryPause(AddressLifetimes.RenewInterval); // the withdrawal of a shutdown may still be queued
        _worker.Value.Dispose();
    }

    private static InterfaceAddress PlaceOf(IpResource vip) =>
        new(BgpRouting.RouteDevice, IPAddress.Parse(vip.Address), vip.Address.Contains(':', StringComparison.Ordinal) ? 128 : 32);

    private void WriteSoon()
    {
        if (Interlocked.Exchange(ref _queued, 1) == 0)
            _worker.Value.Post(Write);
    }

    /// <summary>Each renewal also restores a deleted address. One that cannot be removed expires.</summary>
    private void Write()
    {
        Volatile.Write(ref _queued, 0);
        var vips = _wanted.SelectMany(group => group.Value).ToList();
        var (places, before) = (vips.ConvertAll(PlaceOf), _set);
        var lifetime = TimeSpan.FromMilliseconds(_deadtimeMs) + (2 * AddressLifetimes.RenewInterval);
        kernel.Addresses.RemoveAll([.. before.Except(places)]);
        var refusals = kernel.Addresses.SetAll(
            places.ConvertAll(place => new AddressSetting(place, lifetime) { Deprecated = true, Metric = AddressLifetimes.Metric }));
        kernel.Addresses.SetAll(places.ConvertAll(place =>
            new AddressSetting(SilentVips.On(BgpRouting.AcceptDevice, place.Address), lifetime + Drain)
            {
                Deprecated = true,
                NoPrefixRoute = true,
            }));
        _set = [.. places.Where((_, i) => refusals[i] is null)];
        List<AddressReport> reports = [.. vips.Select((vip, i) => new AddressReport
        {
            Address = vip.Address, Interface = vip.Device, Set = refusals[i] is null, GateOpen = true, Anycast = true,
        })];
        if (reports.SequenceEqual(_reports))
            return;
        _reports = reports;
        if (refusals.FirstOrDefault(refusal => refusal is not null) is { } first)
            LogRefused(log, first.Message);
        AddressEvents.Emit(events, EventKind.AddressRemoved, EventSeverity.Info, before.Except(_set));
        AddressEvents.Emit(events, EventKind.AddressAdded, EventSeverity.Info, _set.Except(before));
        changed();
    }

    [LoggerMessage(LogLevel.Warning, "the kernel refused: {Refusal}")]
    private static partial void LogRefused(ILogger log, string refusal);
}
