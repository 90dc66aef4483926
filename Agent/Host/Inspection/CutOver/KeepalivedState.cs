using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.CutOver;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Inspection.CutOver;

/// <summary>
/// Learns the state of each keepalived on this host from its log, its files and the kernel. It sends no signal: the process that would
/// answer also sends the adverts, and can block or crash while it does. Safe from any thread.
/// </summary>
internal sealed class KeepalivedState(string node, IKernel kernel, KeepalivedLogs logs) : IDisposable
{
    /// <summary>A backup that hears no advert for so many intervals becomes master, and then sends its own.</summary>
    private const int MostIdleAdverts = 4;

    private static readonly TimeSpan IdleMargin = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan LongestWaitToSave = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();

    /// <summary>By the id of the parent process.</summary>
    private Dictionary<int, Daemon> _daemons = [];

    /// <value>As of the last look.</value>
    public List<ScriptResult> Scripts
    {
        get
        {
            lock (_lock)
                return [.. _daemons.Values.SelectMany(daemon => daemon.Scripts)];
        }
    }

    /// <summary>Null: every keepalived that runs would take over. A certain fault comes before an unknown state.</summary>
    /// <exception cref="KernelException">The host cannot be read.</exception>
    public WatchFault? Fault(ClusterTopology topology)
    {
        lock (_lock)
            return Look(topology).Select(daemon => daemon.Fault).OfType<WatchFault>().MinBy(fault => fault.IsUnknown);
    }

    /// <summary>The groups of which keepalived is known to be master; null: it does not run.</summary>
    /// <exception cref="KernelException">The host cannot be read.</exception>
    public List<string>? Masters(ClusterTopology topology)
    {
        lock (_lock)
            return Look(topology) is [_, ..] daemons ? [.. daemons.SelectMany(daemon => daemon.Masters)] : null;
    }

    public void Dispose()
    {
        if (!_lock.TryEnter(LongestWaitToSave))
            return;
        try
        {
            logs.Save();
        }
        finally
        {
            _lock.Exit();
        }
    }

    private static bool RunsOnlyCheckers(PredecessorProcess parent, Daemon daemon) =>
        daemon.Instances is [] || parent.Arguments.Any(word => word is "-C" or "--check");

    private static bool Hangs(VrrpProcess vrrp, Daemon daemon)
    {
        if (vrrp.Sleeps != daemon.Sleeps)
        {
            daemon.Sleeps = vrrp.Sleeps;
            daemon.WorkedAt = LeaseClock.Now;
        }

        return daemon.Instances is [_, ..] instances
            && LeaseClock.Now - daemon.WorkedAt > (instances.Max(one => one.AdvertInterval) * MostIdleAdverts) + IdleMargin;
    }

    private List<Daemon> Look(ClusterTopology topology)
    {
        var all = PredecessorProcess.All().FindAll(process => process.Program == PredecessorProcess.Keepalived);
        var parents = all.FindAll(process => !all.Exists(other => other.Id == process.Parent));
        var children = all.Where(process => parents.Exists(parent => parent.Id == process.Parent))
            .Select(VrrpProcess.Read).OfType<VrrpProcess>().ToList();
        _daemons = parents.ToDictionary(parent => parent.Id, parent => _daemons.GetValueOrDefault(parent.Id) ?? new());
        logs.KeepOnly(children);
        foreach (var parent in parents)
        {
            var daemon = _daemons[parent.Id];
            ReadFiles(parent, daemon, topology);
            daemon.Masters = [];
            daemon.Scripts = [];
            if (children.Find(child => child.Parent == parent.Id && (child.HasVrrpSocket || logs.Knows(child))) is { } vrrp)
                daemon.Fault = Judge(vrrp, daemon);
            else
                daemon.Fault = RunsOnlyCheckers(parent, daemon) ? null : new($"keepalived has no working VRRP process", IsUnknown: true);
        }

        return [.. _daemons.Values];
    }

    private WatchFault? Judge(VrrpProcess vrrp, Daemon daemon)
    {
        var log = logs.Read(vrrp);
        var hangs = Hangs(vrrp, daemon);
        if (vrrp.IsStopped)
            return new($"keepalived's VRRP process is stopped", IsUnknown: true);
        var health = new VrrpHealth(log ?? new(), daemon.Instances, ReadHost());
        daemon.Masters = [.. health.Masters];
        daemon.Scripts = [.. health.Scripts];
        return health.Fault() switch
        {
            { IsUnknown: true } when log is null => new($"the journal cannot be read", IsUnknown: true),
            null when hangs => new($"keepalived's VRRP process handles no adverts", IsUnknown: true),
            var fault => fault,
        };
    }

    private void ReadFiles(PredecessorProcess parent, Daemon daemon, ClusterTopology topology)
    {
        var files = WatchedFiles.Collect([new(parent.Program, Unit: null, Enabled: false, parent.Arguments, parent.Directory)]);
        if (WatchedFiles.AreSame(files, daemon.Files))
            return;
        var blocks = VrrpSettings.Blocks(files, node, topology.Nodes.Select(one => one.Name));
        daemon.Files = files;
        daemon.Instances = blocks.Count > 0 ? TrackedInstance.In(blocks) : null;
    }

    private VrrpHost ReadHost()
    {
        var addresses = new HostAddresses(kernel).All;
        return new(
            addresses.Select(one => one.Address.ToString()).ToHashSet(StringComparer.Ordinal),
            kernel.Links.List().Where(link => link.Up && link.Carrier).Select(link => link.Name).ToHashSet(StringComparer.Ordinal),
            addresses.Select(one => one.Interface).ToHashSet(StringComparer.Ordinal));
    }

    /// <summary>One keepalived with its children, as of the last look.</summary>
    private sealed class Daemon
    {
        public List<ImportFile> Files { get; set; } = [];

        /// <value>Null: the configuration cannot be read.</value>
        public List<TrackedInstance>? Instances { get; set; }

        public long Sleeps { get; set; } = -1;

        public Instant WorkedAt { get; set; }

        public WatchFault? Fault { get; set; }

        public List<string> Masters { get; set; } = [];

        public List<ScriptResult> Scripts { get; set; } = [];
    }
}
