using ClusterPortal.Agent.Operations.Rollouts;
using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Changes;

/// <summary>Hosts a staged rollout. Like the real portal, it stores the revisions, the released nodes and the pins.</summary>
internal sealed partial class SimulatedPortal : IRolloutHost
{
    private string? _harm;

    public SimulatedDriver Driver => field ??= new(cluster);

    public IReadOnlySet<string> Released => _released!;

    private bool IsUndone => _revisions.Count > _base + 1;

    /// <summary>Returns why it was rolled back; null if it was not.</summary>
    public string? RollOut(ClusterTopology draft)
    {
        Stage(draft);
        return Continue(pauses: () => false);
    }

    /// <summary>As a portal that has just taken the rollout over. It returns early, with null, once it is to pause.</summary>
    public string? Continue(Func<bool> pauses)
    {
        var end = Driver.Drive(Resume, progress => progress.IsOver || (progress.IsUndecided && pauses()), AwaitReports);
        return end.Phase == RolloutPhase.Undone ? _harm : null;
    }

    public Task<RevisionStanding> StandingAsync()
    {
        RevisionStanding standing = IsOnTrial ? new RevisionStanding.Newest() : new RevisionStanding.InForce();
        return Task.FromResult(IsUndone ? new RevisionStanding.Undone(_revisions.Count) : standing);
    }

    public ClusterView Look() => ClusterView.Of(Status());

    public Task<RolloutStep> CarryOutAsync(RolloutStep step)
    {
        _harm = (step as RolloutStep.RollBack)?.Harm.ToString();
        if (step is RolloutStep.Release { Nodes: { } nodes })
            Driver.Step(() => Release(nodes));
        else if (step is RolloutStep.Release)
            Driver.Step(EndRollout);
        return Task.FromResult(step);
    }

    public Task<CommandResult> UndoAsync() => Task.FromResult(Driver.Step(() =>
    {
        _restoreFaults?.Invoke();
        Apply(Previous);
    }));

    public Task AnnounceUndoAsync(RolloutProgress progress) => Task.CompletedTask;

    public Task<CommandResult> SendAsync(AgentCommand command) => Task.FromResult(Driver.Send(command));

    public Task StoreAsync(RolloutProgress progress) => Task.FromResult(
        Driver.Step(() => _context = StoredJson.Write(StoredJson.Read<StagedBaseline>(_context) with { Pinned = progress.Pinned })));

    private Rollout Resume()
    {
        var baseline = StoredJson.Read<StagedBaseline>(_context);
        var movingBack = baseline.ProgressAfter(rollback: _revisions.Count);
        return new(new StagedPolicy(baseline), this, IsUndone ? movingBack : RolloutProgress.Initial, Driver.Now);
    }

    private void Release(IReadOnlyList<string> nodes)
    {
        cluster.Trace.Write("portal", $"releases revision {_revisions.Count} to {string.Join(", ", nodes)}");
        _released!.UnionWith(nodes);
        Give(nodes.Select(node => cluster[node]));
    }
}
