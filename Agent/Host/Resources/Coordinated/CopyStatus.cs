using ClusterPortal.Agent.Core.Databases;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Programs;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Resources.Coordinated;

/// <summary>What a node reports about a coordinated copy.</summary>
internal static class CopyStatus
{
    public static CopyReport ReportOf(CoordinatedCopy copy, AttributeTable table) =>
        new(copy.Clone.Name, copy.State.Role == CopyRole.Primary, copy.ScoreIn(table))
        {
            Replicating = copy.Agent.Server is null || copy.State.Role == CopyRole.Primary ? null : copy.Watch.Phase switch
            {
                CopyPhase.Replicating => true,
                CopyPhase.Recovering when copy.Watch.Copies.Record is null => null,
                _ => false,
            },
            NeededStandbys = copy.Watch.Reading?.NeededStandbys is > 0 and var needed ? needed : null,
        };

    public static IEnumerable<string> WarningsOf(CoordinatedCopy copy)
    {
        var (name, watch) = (copy.Clone.Name, copy.Watch);
        if (copy.Agent.Refused is { } call)
            yield return NodeWarning.Of(NodeWarning.ToolRefused, $"{name}: {ProgramEnd.Excerpt(call)}");
        if (watch.Hold is { NeedsRebuild: true, Reason: { } reason })
        {
            yield return NodeWarning.Of(NodeWarning.CopyNeedsRebuild, $"{name}: {reason}");
        }
        else if (watch is { IsUnwell: true, Phase: CopyPhase.Primary, Reading: { } primary })
        {
            yield return NodeWarning.Of(NodeWarning.CannotCommit,
                $"{name}: no write succeeds. Standbys that replicate: {primary.ReadyStandbys}, needed: {primary.NeededStandbys}");
        }
        else if (watch is { IsUnwell: true, Phase: CopyPhase.Behind })
        {
            yield return NodeWarning.Of(NodeWarning.CopyBehind, watch.Reading is { IsStreaming: true }
                ? (Sentence)$"{name}: it does not keep up with the primary"
                : $"{name}: it receives nothing from the primary");
        }
        else if (watch is { IsLate: true, Reading.Position: var (history, offset) } && Deadlock(copy) is { } why)
        {
            yield return NodeWarning.Of(NodeWarning.NoCurrentCopy,
                $"{name}: {why}. This copy ends at offset {offset} of history {history}");
        }
    }

    /// <summary>Null: some copy can be promoted.</summary>
    private static Sentence? Deadlock(CoordinatedCopy copy)
    {
        var (copies, table) = (copy.Watch.Copies, copy.Client.Table);
        var anyCan = table.Members.Select(member => member.Node)
            .Where(node => CopyState.In(table, copy.Clone.Name, node).Role != CopyRole.Stopped)
            .Any(node => CopyRatings.Of(copies, node, CopyPhase.Comparable, copy.ScoreIn(table, node), round: null, isLate: true)
                is { Veto: null, Score: >= 0 });
        return anyCan ? null : copy.Watch.Rate(score: null).Veto ?? $"its OCF agent allows no copy to be promoted";
    }
}
