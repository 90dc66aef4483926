using ClusterPortal.Agent.Core.Signals;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Host.State.Events;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Logging;

namespace ClusterPortal.Agent.Host.State;

/// <summary>What every other part is built on: the stored state, the event log, and the signals between the parts.</summary>
internal sealed class StatePart : IReportSource, IDisposable
{
    public StatePart(DaemonParts host)
    {
        Host = host;
        Events = new(() => EventSpool.Open(host.State.EventsFolder), new(host.Time), host.Time, host.Loggers.CreateLogger("event"))
        {
            Clean = one => host.State.Secrets.Redactor.Clean(one),
        };
        Memory = new(host.State, host.Identity, Events);
        CoreWriter = new(host.State, host.Identity.AgentId, Disk, Log<CoreStateWriter>());
        Signals = new(Node, BootId.ClockName(host.Kernel, Node), Events);
        var signalMemory = new SignalMemory(Signals, host.State.SignalsFile, Disk, host.Time);
        signalMemory.Restore();
        Board.Published += _ => signalMemory.Keep();
    }

    public DaemonParts Host { get; }

    public string Node => Host.Identity.Node;

    public EventLog Events { get; }

    /// <value>Takes the facts from which downtime is computed.</value>
    public SignalLog Signals { get; }

    /// <value>The revision, the keys and the standby flag.</value>
    public AgentMemory Memory { get; }

    public CoreStateWriter CoreWriter { get; }

    /// <value>The thread that may wait for the disk.</value>
    public Worker Disk { get; } = new("disk");

    public ReportBoard Board { get; } = new();

    public LeaseClock Lease { get; } = new();

    public LoopLink Loop { get; } = new();

    public ConditionSignal Conditions { get; } = new();

    public ClusterTopology? Topology() => Memory.Topology;

    public ILogger<T> Log<T>() => Host.Loggers.CreateLogger<T>();

    public NodeReport AddTo(NodeReport report) => report with
    {
        RevisionNumber = Memory.Revision?.Number ?? 0,
        RevisionHash = Memory.MemberRevision?.Hash ?? "",
        KeyIds = Memory.Keys is { } ring ? [ring.SendWith, .. ring.Keys.Select(k => (int)k.Id).Where(id => id != ring.SendWith)] : [],
        Warnings = [.. report.Warnings, .. Warnings(), .. Memory.LostEdits.Warnings, .. Events.Flaps.Warnings()],
    };

    public void Dispose()
    {
        Disk.Dispose();
        Events.Dispose();
        Board.Dispose();
    }

    private IEnumerable<string> Warnings()
    {
        if (Memory.Keys is null)
            yield return NodeWarning.NoKeys;
        if (Memory.Topology is not { } topology)
            yield return NodeWarning.NoRevision;
        else if (topology.Nodes.All(node => node.Name != Node))
            yield return NodeWarning.NotInTopology;
        if (Events.DiskRefuses)
            yield return NodeWarning.DiskRefuses;
        foreach (var damage in Host.State.Damage)
            yield return NodeWarning.Of(NodeWarning.StateDamaged, damage);
        foreach (var problem in Host.SettingsProblems())
            yield return NodeWarning.Of(NodeWarning.BadSetting, problem);
        foreach (var warning in Host.FileWarnings?.Invoke() ?? [])
            yield return warning;
    }
}
