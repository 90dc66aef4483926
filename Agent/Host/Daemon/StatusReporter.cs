using ClusterPortal.Agent.Host.Checks;
using ClusterPortal.Agent.Host.Conditions;
using ClusterPortal.Agent.Host.Control;
using ClusterPortal.Agent.Host.Directing;
using ClusterPortal.Agent.Host.Events;
using ClusterPortal.Agent.Host.Fencing;
using ClusterPortal.Agent.Host.Heartbeat;
using ClusterPortal.Agent.Host.Loop;
using ClusterPortal.Agent.Host.Portal;
using ClusterPortal.Agent.Host.Readiness;
using ClusterPortal.Agent.Host.Relay;
using ClusterPortal.Agent.Host.Resources;
using ClusterPortal.Agent.Host.Resources.Coordinated;
using ClusterPortal.Agent.Host.Standalone;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Host.Verification;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Daemon;

/// <summary>The parts outside the loop that each contribute a section to the status report.</summary>
internal sealed record StatusSources(
    Director Director, PingWatch Pings, ProgramRunner Programs, ConditionWatch Conditions, FenceWatch FenceDevices, MachineWatch Machine,
    Observer Observer, EventLog Events, VipDelivery Delivery, VipVerifier? Verifier, CoordinatedCopies Coordinated);

/// <summary>Completes the loop's latest report to this node's status. Safe from any thread.</summary>
internal sealed class StatusReporter(
    string incarnation, AgentMemory memory, LoopLifecycle loop, ReportBoard board, AgentCounters agentCounters,
    StatusSources sources, NodeWarnings warnings, TimeProvider time) : IStatusSource
{
    private long _reports;

    public ClusterTopology? Topology => memory.Topology;

    /// <summary>The reports of the members that this node hears. Their agents may be too old to hide secrets.</summary>
    public PeerReports Survey(RelayClient relay, IReadOnlyList<string>? skipped = null)
    {
        var asked = (board.Latest?.Peers ?? []).Where(p => p.Up).Select(p => p.Node).Except(skipped ?? [], StringComparer.Ordinal).ToList();
        var answers = relay.Ask(asked, new(Guid.Empty, Members.ReportVerb));
        return new PeerReports(
            [.. asked.Select(node => answers.GetValueOrDefault(node)?.Report).OfType<NodeReport>().Select(memory.Redactor.Clean)],
            [.. asked.Where(node => !answers.ContainsKey(node))]);
    }

    public AgentHello Hello() =>
        new(AgentVersion.Text, incarnation, memory.Revision?.Number ?? 0, memory.Revision?.Hash ?? "", memory.Revision?.OnTrial ?? false);

    public NodeReport Report() => memory.Redactor.Clean(Complete());

    public Task WaitForChangeAsync(TimeSpan longest, CancellationToken cancellationToken) => board.WaitAsync(longest, cancellationToken);

    private NodeReport Complete()
    {
        var latest = board.Latest;
        var counters = agentCounters.Snapshot();
        foreach (var (name, value) in latest?.Counters ?? new SortedDictionary<string, long>(StringComparer.Ordinal))
            counters[name] = value;
        foreach (var (name, value) in sources.Events.Counts)
            counters[name] = value;
        var report = latest
            ?? new NodeReport { Node = memory.Identity.Node, Incarnation = incarnation, Sequence = 0, At = default, AgentVersion = "" };
        report = sources.Coordinated.AddTo(sources.Delivery.AddTo(report));
        return report with
        {
            Sequence = Interlocked.Increment(ref _reports),
            At = time.GetUtcNow(),
            AgentVersion = AgentVersion.Text,
            MaxGroups = TopologyRules.MaxGroups,
            RevisionNumber = memory.Revision?.Number ?? 0,
            RevisionHash = memory.Revision?.Hash ?? "",
            Table = sources.Director.Report,
            Checks = sources.Director.Checks,
            Pings = sources.Pings.Reports,
            Observations = sources.Verifier?.Reports ?? [],
            Resources = sources.Programs.Reports,
            ResourceFailures = sources.Programs.Failures,
            ResourceTimes = sources.Programs.Times.All,
            Conditions = sources.Conditions.Reports,
            FenceDevices = sources.FenceDevices.Reports,
            Counters = counters,
            KeyIds = memory.Keys is { } ring
                ? [ring.SendWith, .. ring.Keys.Select(k => (int)k.Id).Where(id => id != ring.SendWith)]
                : [],
            LoopLateness = loop.Current?.Lateness.Buckets ?? [],
            Warnings = [.. report.Warnings, .. warnings.Collect(), .. sources.Coordinated.Warnings],
            Preflight = (memory.Topology, latest, loop.Current) is ({ } topology, { Peers: var peers }, { } current)
                ? [.. sources.Machine.Findings, Preflight.OfPorts(topology, peers, current.PathWarnings)]
                : [.. sources.Machine.Findings.Where(f => f.Check != PreflightCheck.Daemons || !sources.Observer.Observing)],
            CutOver = sources.Observer.Report,
        };
    }
}
