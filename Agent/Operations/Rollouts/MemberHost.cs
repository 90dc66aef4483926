using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Rollouts;

/// <summary>The host of a rollout without a portal. An agent, or its simulation, adds the relay and the disk.</summary>
internal abstract class MemberHost(RolloutStart start) : IRolloutHost
{
    private readonly ClusterStatus _before = start.ReadStatus();
    private ClusterTopology? _topology;
    private string? _topologyHash;
    private RevisionStanding? _standing;
    private string? _standingHash;

    public IReadOnlySet<string> Released =>
        field ??= ClusterView.Of(_before).Reports.Select(report => report.Node).ToHashSet(StringComparer.Ordinal);

    protected abstract RevisionEnvelope Held { get; }

    public Task<RevisionStanding> StandingAsync()
    {
        var held = Held;
        if (_standing is null || _standingHash != held.Hash)
            _standing = StandingOf(held);
        _standingHash = held.Hash;
        return Task.FromResult(_standing);
    }

    public ClusterView Look()
    {
        var held = Held;
        if (_topology is null || _topologyHash != held.Hash)
            _topology = Secrets.Hide(CanonicalJson.ReadStored(held.Document));
        _topologyHash = held.Hash;
        var reports = Reports([.. _topology.Nodes.Select(node => node.Name).Where(Released.Contains)]);
        if (reports.Count > 0)
            return ClusterView.Of(MemberStatus.Of(_topology, reports).WithoutWatch());
        return ClusterView.Of(_before with { Nodes = [.. _before.Nodes.Select(node => node with { Connected = false, Report = null })] });
    }

    public Task<RolloutStep> CarryOutAsync(RolloutStep step) => Task.FromResult(step);

    public Task<CommandResult> UndoAsync()
    {
        var held = Held;
        return Task.FromResult(start.Undo(held) is { } undone ? Commit(held, undone) : new(Ok: false, "It is not the newest."));
    }

    public abstract Task AnnounceUndoAsync(RolloutProgress progress);

    public abstract Task<CommandResult> SendAsync(AgentCommand command);

    public abstract Task StoreAsync(RolloutProgress progress);

    /// <summary>The reports of those nodes that answer now.</summary>
    protected abstract IReadOnlyList<NodeReport> Reports(IReadOnlyList<string> nodes);

    /// <summary>Commits a topology in the place of that revision only. A commit that reports a failure may still take effect.</summary>
    protected abstract CommandResult Commit(RevisionEnvelope replaced, ClusterTopology topology);

    private RevisionStanding StandingOf(RevisionEnvelope held)
    {
        if (held.Hash == start.Hash)
            return new RevisionStanding.Newest();
        if (held.Number < start.Revision)
            return new RevisionStanding.Awaited();
        var isUndo = held.PreviousHash == start.Hash && held.Document == CanonicalJson.Write(CanonicalJson.ReadStored(start.Previous));
        if (isUndo)
            return new RevisionStanding.Undone(held.Number);
        if (start.Undo(held) is not { } undone)
            return new RevisionStanding.Replaced(held.Number);
        return CanonicalJson.Write(undone) == held.Document ? new RevisionStanding.Undone(held.Number) : new RevisionStanding.Followed();
    }
}
