using System.Net;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Host.Vips;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Logging;

namespace ClusterPortal.Agent.Host.Inspection.CutOver;

/// <summary>
/// Fills an observer's report with what the predecessor does on this host, and changes nothing. The kernel is read on a thread of its
/// own, so that neither a slow monitor nor a daemon that does not answer delays the news of a failover.
/// </summary>
internal sealed partial class PredecessorWatch : IDisposable
{
    /// <summary>A large table is read less often, so that it takes at most one part in so many of a processor.</summary>
    private const int TableShare = 20;

    private static readonly TimeSpan KernelInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan DaemonInterval = TimeSpan.FromSeconds(5);

    /// <summary>A thread that hangs on a stalled disk must not keep a good reading alive.</summary>
    private static readonly TimeSpan LongestDaemonReading = TimeSpan.FromMinutes(1);

    private readonly Worker _kernelThread = new("watched kernel");
    private readonly Worker _daemonThread = new("watched daemon");
    private readonly PredecessorFaults _faults;
    private readonly StatePart _state;
    private readonly Observer _observer;
    private readonly WatchedVips _vips;
    private readonly FormerVips _former;
    private readonly ObserverStandstills _standstills;
    private readonly WatchedTable _table;
    private readonly WatchedFiles _files;
    private readonly AddressWatch _changes;
    private readonly ILogger _log;
    private volatile VipReading _held = new([], new());
    private volatile TableReading _balanced = new(new(), []);
    private volatile DaemonReading _daemon = Unread();
    private string? _lastError;

    /// <summary>Begins at once. The node must have a topology.</summary>
    public PredecessorWatch(StatePart state, Observer observer)
    {
        _state = state;
        _observer = observer;
        _log = state.Log<PredecessorWatch>();
        _faults = new(observer.Keepalived);
        _vips = new(state.Host.Kernel);
        _former = new(state.Host.Kernel);
        _standstills = new(state.Events);
        _table = new(state.Node, state.Host.Kernel.Ipvs);
        _files = new(state.Node);
        _changes = new(state.Host.Kernel, _kernelThread, changes => ReadVips(changes.Removed), _log);
        _changes.Start();
        _kernelThread.Post(FollowVips);
        _kernelThread.Post(FollowTable);
        _daemonThread.Post(FollowDaemon);
    }

    private ClusterTopology Topology => _state.Topology()!;

    /// <value>False on a real server, which gets packets for the VIP from its director, and on an imitated kernel.</value>
    private bool MayLoseClients => _state.Host.ResetsClients && !ServerMachines.Of(Topology).All.Any(server => server.Name == _state.Node);

    /// <param name="report">With its <see cref="NodeReport.CutOver"/>.</param>
    public NodeReport AddTo(NodeReport report)
    {
        if (report.CutOver is not { Observing: true } cutOver)
            return report;
        var held = _held;
        var balanced = _balanced;
        var daemon = _daemon;
        if (LeaseClock.Now - daemon.At > LongestDaemonReading)
            daemon = Unread();
        var watch = held.Watch with
        {
            Fault = daemon.Fault,
            StateUnknown = daemon.StateUnknown,
            Settings = daemon.Settings,
            HandedBack = _observer.File.Record is { HandedBack: true, Retired: [] } ? true : null,
        };
        return report with
        {
            Addresses = held.Addresses,
            Table = balanced.Table,
            Checks = balanced.Checks,
            Conditions = daemon.Scripts,
            CutOver = cutOver with { Watch = watch },
        };
    }

    public void Dispose()
    {
        _changes.Dispose();
        _kernelThread.Dispose();
        _daemonThread.Dispose();
        _former.Dispose();
        _standstills.Dispose();
    }

    [LoggerMessage(LogLevel.Warning, "cannot watch the previous software: {Reason}")]
    private static partial void LogFailure(ILogger log, string reason);

    private static DaemonReading Unread() =>
        new(Sentence.Text($"the state of the previous software has not been read"), []) { StateUnknown = true };

    private void FollowVips()
    {
        ReadVips(removed: []);
        _kernelThread.PostAt(LeaseClock.Now + KernelInterval, FollowVips);
    }

    private void ReadVips(HashSet<IPAddress> removed)
    {
        var earlier = _held;
        _held = Try(() => NewVipReading(removed), unknown: new([], new()));
        var hasMoved = removed.Count > 0 || !_held.Addresses.SequenceEqual(earlier.Addresses);
        if (hasMoved || _held.Watch.Misdirected?.Count != earlier.Watch.Misdirected?.Count)
            _state.Board.Changed();
    }

    private VipReading NewVipReading(HashSet<IPAddress> removed)
    {
        var (addresses, watch) = _vips.Read(Topology, LeaseClock.Now, removed);
        var former = addresses.Where(vip => MayLoseClients && watch.FormerAddresses.Contains(vip.Address, StringComparer.Ordinal));
        var misdirected = Try(() => _former.WithClients(former, LeaseClock.Now), unknown: []);
        return new(addresses, watch with { Misdirected = misdirected.Count > 0 ? misdirected : null });
    }

    private void FollowTable()
    {
        var began = LeaseClock.Now;
        _balanced = Try(NewTableReading, unknown: new(new(), []));
        var pause = TimeSpan.FromTicks(Math.Max(KernelInterval.Ticks, (LeaseClock.Now - began).Ticks * TableShare));
        _kernelThread.PostAt(began + pause, FollowTable);
    }

    private TableReading NewTableReading()
    {
        var (table, checks) = _table.Read(Topology, _state.Host.Time.GetUtcNow());
        return new(table, checks);
    }

    private void FollowDaemon()
    {
        _daemon = Try(NewDaemonReading, unknown: Unread());
        _daemonThread.PostAt(LeaseClock.Now + DaemonInterval, FollowDaemon);
    }

    /// <summary>During a take-over or a hand-back, the predecessor is stopped on purpose.</summary>
    private DaemonReading NewDaemonReading()
    {
        if (_observer.File.Record is not { Observing: true, HadPredecessor: true, Retired: [] })
            return new(Fault: null, []);
        var predecessors = _observer.Predecessors();
        var fault = _faults.Find(predecessors, Topology);
        var runsKeepalived = predecessors.Exists(one => one is { Program: PredecessorProcess.Keepalived, Command: not null });
        var results = runsKeepalived ? _observer.Keepalived.Scripts : [];
        return new(Sentence.TextOrNull(fault?.Reason), _files.Read(predecessors, Topology, _state.Memory.Keys))
        {
            StateUnknown = fault is { IsUnknown: true } ? true : null,
            Scripts = WatchedScripts.Of(results, Topology, _daemon.Scripts, _state.Host.Time.GetUtcNow()),
        };
    }

    private T Try<T>(Func<T> read, T unknown)
    {
        try
        {
            return read();
        }
        catch (Exception e) when (e is KernelException or IOException or UnauthorizedAccessException)
        {
            if (Interlocked.Exchange(ref _lastError, e.Message) != e.Message)
                LogFailure(_log, e.Message);
            return unknown;
        }
    }

    private sealed record VipReading(List<AddressReport> Addresses, WatchReport Watch);

    private sealed record TableReading(TableReport Table, List<CheckReport> Checks);

    private sealed record DaemonReading(string? Fault, List<FileSetting> Settings)
    {
        public bool? StateUnknown { get; init; }

        public List<ConditionReport> Scripts { get; init; } = [];

        public Instant At { get; } = LeaseClock.Now;
    }
}
