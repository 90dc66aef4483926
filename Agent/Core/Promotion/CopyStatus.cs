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

    public CopyRating Rating => IsCurrent
        ? Watch.Rate(_copy.KeptScore ?? (_copy.IsHealthy || _copy.IsPrimary ? _copy.Score : null))
        : new(Score: null, []);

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
    };

    public string? Warning => Watch switch
    {
        { Hold: { NeedsRebuild: true, Reason: { } reason } } => NodeWarning.Of(NodeWarning.CopyNeedsRebuild, $"{Name}: {reason}"),
        { IsUnwell: true, Phase: CopyPhase.Primary, Reading: { } primary } => NodeWarning.Of(NodeWarning.CannotCommit,
            $"{Name}: no write succeeds. Standbys that replicate: {primary.ReadyStandbys}, needed: {primary.NeededStandbys}"),
        { IsUnwell: true, Phase: CopyPhase.Behind, Reading.IsStreaming: true } =>
            NodeWarning.Of(NodeWarning.CopyBehind, $"{Name}: it does not keep up with the primary"),
        { IsUnwell: true, Phase: CopyPhase.Behind } =>
            NodeWarning.Of(NodeWarning.CopyBehind, $"{Name}: it receives nothing from the primary"),
        { IsLate: true, Reading.Position: var (history, offset) } when Deadlock() is { } why =>
            NodeWarning.Of(NodeWarning.NoCurrentCopy, $"{Name}: {why}. This copy ends at offset {offset} of history {history}"),
        _ => null,
    };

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

    /// <summary>Null: some copy can be promoted.</summary>
    private Sentence? Deadlock()
    {
        var (copies, table) = (Watch.Copies, _copy.Session.Table);
        var anyCan = table.Members.Select(member => member.Node).Where(node => CopyState.In(table, Name, node).Role != CopyRole.Stopped)
            .Any(node => CopyRatings.Of(copies, node, CopyPhase.Comparable, CopyAttributes.ScoreIn(table, Name, node), round: null,
                isLate: true) is { Veto: null, Score: >= 0 });
        return anyCan ? null : Watch.Rate(score: null).Veto ?? $"its OCF agent allows no copy to be promoted";
    }
}
