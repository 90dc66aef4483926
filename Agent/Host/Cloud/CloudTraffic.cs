using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Host.Events;
using ClusterPortal.Agent.Host.Scheduling;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Cloud;

/// <summary>
/// Keeps the probe ports and attachments in step with the VIPs in service and with the topology, so an edit of either needs no restart.
/// Safe from any thread.
/// </summary>
/// <param name="changed">The reports have changed.</param>
internal sealed class CloudTraffic(IGate filter, LeaseClock lease, EventLog events, Action changed) : IDisposable
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    /// <summary>Orders the opening of a port against the stop of its group.</summary>
    private readonly Lock _lock = new();

    private readonly Lazy<Worker> _worker = new(() => new Worker("cloud"));
    private readonly ConcurrentDictionary<string, ServedVips> _served = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, ProbePort> _ports = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<(string Group, string Address), Attachment> _attachments = new();
    private volatile IReadOnlyList<Group> _groups = [];
    private volatile IReadOnlyList<CloudReport> _portReports = [];
    private bool _retries;

    public IReadOnlyList<CloudReport> Reports =>
        [.. _portReports, .. _attachments.Select(pair => pair.Value.Report).OfType<CloudReport>()];

    public bool Delivers(IPAddress address) => _groups.Any(group =>
        group.Resources.OfType<IpResource>().Any(vip => group.IsInCloud(vip) && IPAddress.Parse(vip.Address).Equals(address)));

    public void Follow(ClusterTopology topology)
    {
        _groups = [.. topology.Groups.Where(group => group.Resources.OfType<IpResource>().Any(group.IsInCloud))];
        ReconcileSoon();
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
        foreach (var part in _ports.Values.Concat<IDisposable>(_attachments.Values))
            part.Dispose();
    }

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
            .Where(one => one.Vip.Attach is not null
                && _served.GetValueOrDefault(one.Group)?.Vips.Any(vip => vip.Address == one.Vip.Address) == true)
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
            (_attachments[key] = new Attachment(key.Group, vip, lease, events, changed)).Start(wasAttached);
        }

        foreach (var old in outdated.Values)
            old.Dispose();
    }
}
