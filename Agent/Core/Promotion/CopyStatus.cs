using ClusterPortal.Agent.Core.Databases;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Placement;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Promotion;

/// <summary>What a node reports about a coordinated copy.</summary>
public sealed class CopyStatus
{
    private readonly LocalCopy _copy;

    internal CopyStatus(LocalCopy copy) => _copy = copy;

    public CopyRating Rating
    {
        get
        {
            if (!IsCurrent)
                return new(Score: null, []) { Veto = _copy.IsHealthy ? _copy.NoQuorum() : null };
            var score = _copy.IsHealthy || _copy.IsPrimary ? _copy.Score : null;
            var rating = Watch.Rate(_copy.KeptScore ?? score);
            return _copy.PromotionObstacle is { } obstacle ? rating with { Veto = obstacle, IsPending = false } : rating;
        }
    }

    /// <value>Null: it does not run, or has failed.</value>
    public CopyReport? Report => !_copy.IsHealthy ? null : new(Name, _copy.IsPrimary, IsCurrent ? _copy.Score : null)
    {
        Replicating = _copy.Host.Database is null || _copy.IsPrimary ? null : Watch.Phase switch
        {
            CopyPhase.Replicating => true,
            CopyPhase.Recovering when Watch.Copies.Record is null => null,
            _ => false,
        },
        NeededStandbys = Watch.Reading?.NeededStandbys is > 0 and var needed ? needed : null,
        Asynchronous = WaitsForNoStandby && !IsAlone ? true : null,
        Alone = IsAlone ? true : null,
        CommitAlone = Watch.Commits.Default,
        SettingRefusal = _copy.IsPrimary ? Watch.Commits.Refusal : null,
    };

    public IEnumerable<string> Warnings => new[] { Warning, StandstillWarning }.OfType<string>();

    /// <value>About this copy alone.</value>
    public string? Warning => Watch switch
    {
        { Hold: { NeedsRebuild: true, Reason: { } reason } } => NodeWarning.Of(NodeWarning.CopyNeedsRebuild, $"{Name}: {reason}"),
        { Stall.IsLasting: true } => CannotCommit(RoleControl.DiskHangs),
        { Hangs: true } => CannotCommit($"the server does not answer"),
        { Phase: CopyPhase.Primary, Reading.WriteObstacle: { } obstacle } => CannotCommit(obstacle),
        { Reading.WriteObstacle: { } obstacle } => NodeWarning.Of(NodeWarning.CopyBehind, $"{Name}: it cannot take over: {obstacle}"),
        { Phase: CopyPhase.Primary, FullFolder: { } folder } =>
            NodeWarning.Of(NodeWarning.CannotCommit, $"{Name}: {CopyHold.DiskIsFull(folder)}"),
        { Phase: CopyPhase.Primary, Reading.WriteRefusal: { } refusal } when !AwaitsStandbys => CannotCommit(Sentence.Verbatim(refusal)),
        { IsUnwell: true, Phase: CopyPhase.Behind, FullFolder: { } folder } =>
            NodeWarning.Of(NodeWarning.CopyBehind, $"{Name}: {CopyHold.DiskIsFull(folder)}"),
        { IsUnwell: true, Phase: CopyPhase.Behind, ReplayStandsStill: true } =>
            NodeWarning.Of(NodeWarning.CopyBehind, $"{Name}: its replay is paused, or waits for a query"),
        { IsUnwell: true, Phase: CopyPhase.Primary, Commits.Refusal: { } refusal } =>
            CannotCommit($"it waits for a standby, and refuses to commit alone: {refusal}"),
        { IsUnwell: true, Phase: CopyPhase.Primary, Reading: { } primary } when primary.ReadyStandbys >= primary.NeededStandbys =>
            CannotCommit($"its standby is connected, but confirms nothing"),
        { IsUnwell: true, Phase: CopyPhase.Primary, Reading: { } primary } => NodeWarning.Of(NodeWarning.CannotCommit,
            $"{Name}: no write succeeds. Standbys that replicate: {primary.ReadyStandbys}, needed: {primary.NeededStandbys}"),
        { IsUnwell: true, Phase: CopyPhase.Behind, Reading.IsStreaming: true } =>
            NodeWarning.Of(NodeWarning.CopyBehind, $"{Name}: it does not keep up with the primary"),
        { IsUnwell: true, Phase: CopyPhase.Behind, Reading: null } =>
            NodeWarning.Of(NodeWarning.CopyBehind, $"{Name}: its position is unknown, because the agent gets no answer from it"),
        { IsUnwell: true, Phase: CopyPhase.Behind } =>
            NodeWarning.Of(NodeWarning.CopyBehind, $"{Name}: it receives nothing from the primary"),
        { IsLate: true, Reading: { } reading } when Deadlock() is { } why => NoCurrentCopy(why, reading.Position),
        _ => null,
    };

    /// <value>A rebuild needs a primary. When no copy can become one, a held copy is offered for acceptance.</value>
    private string? StandstillWarning => Watch is { AreAllStopped: true, Hold.Reading: { } held }
        ? NoCurrentCopy($"no copy of the last primary's data runs", held.Position)
        : null;

    /// <value>After a promotion the standbys need a moment to connect, and Redis refuses writes until then.</value>
    private bool AwaitsStandbys => !Watch.IsUnwell && Watch.Reading?.ReadyStandbys < Watch.Reading?.NeededStandbys;

    private bool WaitsForNoStandby => _copy.IsPrimary && Watch.Reading is { IsPrimary: true, IsInMemory: false, NeededStandbys: 0 };

    private bool IsAlone => _copy.IsPrimary && Watch.Copies.IsAlone(_copy.Session.Node);

    private CopyWatch Watch => _copy.Watch;

    private string Name => _copy.Clone.Name;

    private bool IsCurrent => _copy.Session.Access == AttributeAccess.Current;

    /// <summary>The built-in condition that keeps it from starting. What was found before an edit of the clone is void.</summary>
    public IEnumerable<ConditionReport> Holds(IEnumerable<Group> groups) =>
        from clones in groups
        from clone in clones.Resources
        where clone is OcfResource { Coordinated: true } && clone.Name == Name
        let reason = _copy.Hold
        where reason is not null && Planner.SameRun(clone, _copy.Clone)
        select new ConditionReport
        {
            Group = clones.Name,
            Name = Name,
            Kind = ConditionReport.HostKind,
            State = ConditionState.Failing,
            RulesOut = true,
            Detail = Sentence.Text(reason),
        };

    private string CannotCommit(Sentence why) => NodeWarning.Of(NodeWarning.CannotCommit, $"{Name}: no write succeeds: {why}");

    private string NoCurrentCopy(Sentence why, LogPosition end) =>
        NodeWarning.Of(NodeWarning.NoCurrentCopy, $"{Name}: {why}. This copy ends at offset {end.Offset} of history {end.History}");

    /// <summary>Null: some copy can be promoted, or accepting this one would not help.</summary>
    private Sentence? Deadlock()
    {
        if (_copy.PromotionObstacle is not null)
            return null;
        var (copies, table) = (Watch.Copies, _copy.Session.Table);
        var anyCan = table.Members.Select(member => member.Node).Where(node => CopyState.In(table, Name, node).Role != CopyRole.Stopped)
            .Any(node => CopyRatings.Of(copies, node, CopyPhase.Comparable, CopyAttributes.ScoreIn(table, Name, node), round: null,
                isLate: true) is { Veto: null, Score: >= 0 });
        return anyCan ? null : Watch.Rate(score: null).Veto ?? $"its OCF agent allows no copy to be promoted";
    }
}
