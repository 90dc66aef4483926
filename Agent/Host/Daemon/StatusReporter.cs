using ClusterPortal.Agent.Host.Peers.Heartbeat;
using ClusterPortal.Agent.Host.Peers.Portal;
using ClusterPortal.Agent.Host.Peers.Relay;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Host.State.Control;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Daemon;

/// <summary>Completes the loop's latest report to this node's status. Safe from any thread.</summary>
internal sealed class StatusReporter(StatePart state, AgentCounters agentCounters) : IStatusSource
{
    private readonly AgentMemory _memory = state.Memory;
    private long _reports;

    public ClusterTopology? Topology => _memory.Topology;

    /// <value>Set once, before the agent starts.</value>
    public IReadOnlyList<IReportSource> Sources { get; set; } = [];

    private string Incarnation => state.Host.IncarnationText;

    /// <summary>The reports of the members that this node hears. A member may lack the revision that has a secret.</summary>
    public PeerReports Survey(RelayClient relay, IReadOnlyList<string>? skipped = null)
    {
        // A node that observes hears no heartbeats, but without a portal it can ask.
        var peers = state.Loop.Current is null && _memory.IsStandalone && Complete().IsObserving()
            ? (Topology?.Nodes ?? []).Select(node => node.Name).Where(name => name != state.Node)
            : (state.Board.Latest?.Peers ?? []).Where(peer => peer.Up).Select(peer => peer.Node);
        var asked = peers.Except(skipped ?? [], StringComparer.Ordinal).ToList();
        var answers = relay.Ask(asked, new(Guid.Empty, Members.ReportVerb));
        return new PeerReports(
            [.. asked.Select(node => answers.GetValueOrDefault(node)?.Report).OfType<NodeReport>().Select(_memory.Redactor.Clean)],
            [.. asked.Where(node => !answers.ContainsKey(node))]);
    }

    public AgentHello Hello()
    {
        var held = _memory.MemberRevision;
        return new(AgentVersion.Text, Incarnation, held?.Number ?? 0, held?.Hash ?? "", held?.OnTrial ?? false) { CanWatch = true };
    }

    public NodeReport Report() => _memory.Redactor.Clean(Complete());

    public Task WaitForChangeAsync(TimeSpan longest, CancellationToken cancellationToken) =>
        state.Board.WaitAsync(longest, cancellationToken);

    private NodeReport Complete()
    {
        var latest = state.Board.Latest;
        var counters = agentCounters.Snapshot();
        foreach (var (name, value) in latest?.Counters ?? new SortedDictionary<string, long>(StringComparer.Ordinal))
            counters[name] = value;
        foreach (var (name, value) in state.Events.Counts)
            counters[name] = value;
        var report = latest ?? new() { Node = state.Node, Incarnation = Incarnation, Sequence = 0, At = default, AgentVersion = "" };
        return Sources.Aggregate(report, (sum, part) => part.AddTo(sum)) with
        {
            Sequence = Interlocked.Increment(ref _reports),
            At = state.Host.Time.GetUtcNow(),
            AgentVersion = AgentVersion.Text,
            MaxGroups = TopologyRules.MaxGroups,
            Counters = counters,
        };
    }
}
