using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Placement;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Host.State.Events;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Vips.Cloud;

/// <summary>
/// Keeps the probe ports and attachments in step with the VIPs in service and with the topology, so an edit of either needs no restart.
/// For the groups that this node could take over, it tests both. Safe from any thread.
/// </summary>
/// <param name="changed">The reports have changed.</param>
internal sealed class CloudTraffic(string node, IGate filter, LeaseClock lease, EventLog events, Action changed) : IDisposable
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    /// <summary>Orders the opening of a port against the stop of its group.</summary>
    private readonly Lock _lock = new();

    private readonly Lazy<Worker> _worker = new(() => new Worker("cloud"));
    private readonly ConcurrentDictionary<string, ServedVips> _served = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, ProbePort> _ports = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<(string Group, string Address), Attachment> _attachments = new();
    private readonly ConcurrentDictionary<(string Group, string Address), StandbyCheck> _checks = new();
    private volatile IReadOnlyList<(string Group, IpResource Vip, TimeSpan Interval)> _checkable = [];
    private volatile IReadOnlyList<Group> _groups = [];
    private volatile IReadOnlyList<CloudReport> _portReports = [];
    private volatile ClusterTopology? _topology;
    private bool _retries;

    public IReadOnlyList<CloudReport> Reports =>
        [.. _portReports, .. _attachments.Select(pair => pair.Value.Report).OfType<CloudReport>()];

    public bool Delivers(IPAddress address) => _groups.Any(group =>
        group.Resources.OfType<IpResource>().Any(vip => group.IsInCloud(vip) && IPAddress.Parse(vip.Address).Equals(address)));

    public void Follow(ClusterTopology topology)
    {
        _topology = topology;
        _groups = [.. topology.Groups.Where(group => group.Resources.OfType<IpResource>().Any(group.IsInCloud))];
        _checkable =
        [
            .. from declared in _groups
               where !declared.Disabled && Planner.IsCandidate(topology, declared, node)
               let standbys = topology.Nodes.Count(other => Planner.IsCandidate(topology, declared, other.Name)) - 1
               from vip in declared.Resources.OfType<IpResource>()
               where vip is { Attach: not null, MonitorIntervalMs: > 0 }
               select (declared.Name, vip, AttachTiming.StandbyInterval(topology, vip, standbys)),
        ];
        ReconcileSoon();
    }

    public IEnumerable<DeliveryFact> FactsOf(Group group)
    {
        var name = group.Name;
        if (group.ProbePort is { } port)
        {
            yield return HasStarted(name) ? FactOf(name, _portReports.FirstOrDefault(report => report.Group == name))
                : ProbePort.Test(port) is { } refusal ? new(name, DeliveryState.Unable, refusal) : new(name, DeliveryState.Able);
        }

        foreach (var vip in group.Resources.OfType<IpResource>().Where(vip => vip.Attach is not null))
        {
            yield return IsServed(name, vip) ? FactOf(name, _attachments.GetValueOrDefault((name, vip.Address))?.Report)
                : _checks.GetValueOrDefault((name, vip.Address))?.Fact ?? new(name, DeliveryState.Untested);
        }
    }

    /// <summary>Closes a port before it returns, because the next owner may open its own right after the stop.</summary>
    public void Serve(ServedVips served)
    {
        lock (_lock)
        {
            if (served.Vips.Count > 0)
                _served[served.Group] = served;
            else if (_served.TryRemove(served.Group, out _))
                Close(served.Group);
        }

        ReconcileSoon();
    }

    public void Dispose()
    {
        if (_worker.IsValueCreated)
            _worker.Value.Dispose();
        foreach (var part in _ports.Values.Concat<IDisposable>(_attachments.Values).Concat(_checks.Values))
            part.Dispose();
    }

    private static DeliveryFact FactOf(string group, CloudReport? report) => report switch
    {
        null or { State: CloudState.Attaching } => new(group, DeliveryState.Awaited),
        { State: not CloudState.Failed } => new(group, DeliveryState.Delivered),
        { Address: null } => new(group, DeliveryState.Undelivered, Sentence.Reported(report.Detail)),
        _ => new(group, DeliveryState.Undelivered, $"{report.Address} is not attached: {Sentence.Reported(report.Detail)}"),
    };

    private bool IsServed(string group, IpResource vip) =>
        _served.GetValueOrDefault(group)?.Vips.Any(served => served.Address == vip.Address) == true;

    private void Close(string group)
    {
        if (_ports.TryRemove(group, out var port))
            port.Dispose();
    }

    private void ReconcileSoon()
    {
        if (_groups.Count > 0 || _worker.IsValueCreated)
            _worker.Value.Post(Reconcile);
    }

    private void Reconcile()
    {
        KeepPorts();
        KeepAttachments();
        KeepChecks();
        changed();
        if (_retries || _portReports.All(report => report.State == CloudState.Ready))
            return;
        _retries = true;
        _worker.Value.PostAt(LeaseClock.Now + RetryInterval, () =>
        {
            _retries = false;
            Reconcile();
        });
    }

    private bool HasStarted(string group) => _served.GetValueOrDefault(group) is { HasStarted: true };

    private void KeepPorts()
    {
        var wanted = _groups.Where(group => group.ProbePort is not null && HasStarted(group.Name))
            .ToDictionary(group => group.Name, group => group.ProbePort!.Value, StringComparer.Ordinal);
        foreach (var (group, _) in _ports.Where(open => wanted.GetValueOrDefault(open.Key) != open.Value.Port))
            Close(group);
        try
        {
            filter.GuardPorts([.. wanted.Values]);
            _portReports = [.. wanted.Select(port => Open(port.Key, port.Value))];
        }
        catch (KernelException e)
        {
            _portReports = [.. wanted.Select(port => Refused(port.Key, port.Value, e))];
        }
    }

    private CloudReport Open(string group, int port)
    {
        try
        {
            lock (_lock)
            {
                if (HasStarted(group) && !_ports.ContainsKey(group))
                    _ports[group] = new ProbePort(port, lease);
            }

            return new(group, Address: null, CloudState.Ready);
        }
        catch (SocketException e)
        {
            return Refused(group, port, e);
        }
    }

    private static CloudReport Refused(string group, int port, Exception e) =>
        new(group, Address: null, CloudState.Failed, Sentence.Text(ProbePort.Refusal(port, e)));

    private void KeepAttachments()
    {
        var wanted = _groups.SelectMany(group => group.Resources.OfType<IpResource>(), (group, vip) => (Group: group.Name, Vip: vip))
            .Where(one => one.Vip.Attach is not null && IsServed(one.Group, one.Vip))
            .ToDictionary(one => (one.Group, one.Vip.Address), one => one.Vip);
        var outdated = _attachments.Where(old => !wanted.TryGetValue(old.Key, out var vip) || !old.Value.IsFor(vip)).ToDictionary();
        foreach (var (key, old) in outdated)
        {
            _attachments.TryRemove(key, out _);
            old.Cancel();
        }

        foreach (var (key, vip) in wanted.Where(one => !_attachments.ContainsKey(one.Key)))
        {
            var wasAttached = outdated.TryGetValue(key, out var old) ? old.Report?.State is CloudState.Ready or CloudState.Unknown
                : _served.GetValueOrDefault(key.Group) is { Adopted: true };
            (_attachments[key] = new Attachment(key.Group, vip, () => _topology!, lease, events, changed)).Start(wasAttached);
        }

        foreach (var old in outdated.Values)
            old.Dispose();
    }

    private void KeepChecks()
    {
        var wanted = _checkable.Where(one => !IsServed(one.Group, one.Vip)).ToDictionary(one => (one.Group, one.Vip.Address));
        foreach (var (key, old) in _checks.Where(old => !wanted.TryGetValue(old.Key, out var w) || !old.Value.IsFor(w.Vip, w.Interval)))
        {
            _checks.TryRemove(key, out _);
            old.Dispose();
        }

        foreach (var (key, one) in wanted.Where(one => !_checks.ContainsKey(one.Key)))
            (_checks[key] = new StandbyCheck(one.Group, one.Vip, one.Interval)).Start();
    }
}
