using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.CutOver;

/// <summary>Returns a cluster to the predecessor that a take-over retired. It can be resumed after any step.</summary>
public sealed class HandBack(ClusterTopology topology, CutOverNodes nodes)
{
    /// <summary>All agents have to leave within one deadtime, or those that remain would fail over.</summary>
    private const int ShortestDeadtimeMs = 1_000;

    private readonly List<string> _all = [.. topology.Nodes.Select(n => n.Name)];

    /// <exception cref="CutOverException">It was refused, or a step failed.</exception>
    public async Task RunAsync()
    {
        var before = await nodes.PhaseAsync($"Preflight", async () =>
        {
            var found = await nodes.RunAsync(CutOverStep.Inspect, _all);
            return Obstacles(found).ToList() is [_, ..] obstacles ? throw new CutOverException(Sentence.Join(obstacles)) : found;
        });
        await nodes.Save(CutOverCheckpoint.Of(CutOverStage.Changing, before));
        await RestoreAsync(before, release: true, isUndo: false);
    }

    /// <summary>Continues an interrupted hand-back from the last checkpoint that it saved.</summary>
    /// <exception cref="CutOverException">As for <see cref="RunAsync"/>.</exception>
    public async Task ResumeAsync(CutOverCheckpoint checkpoint)
    {
        if (checkpoint.Stage == CutOverStage.Preflight)
        {
            await RunAsync();
            return;
        }

        var now = await nodes.InspectForResumeAsync(_all);
        var before = checkpoint.Stage == CutOverStage.Unknown ? now : checkpoint.Answers(_all);
        var releasing = AllObserve(now) || now.Any(a => a.Value.Report!.Observing && !before[a.Key].Report!.Observing);
        // With no node released yet, the preflight runs again: the cluster may have failed over meanwhile.
        await (releasing ? RestoreAsync(Origin(before, now), release: true, isUndo: false) : RunAsync());
    }

    /// <param name="joined">Agents may have joined the cluster, and groups may have moved since <paramref name="before"/>.</param>
    internal async Task UndoAsync(Dictionary<string, CutOverAnswer> before, bool joined, Sentence failure)
    {
        var origin = joined ? await nodes.RunAsync(CutOverStep.Inspect, _all) : before;
        await nodes.Save(CutOverCheckpoint.Of(CutOverStage.Undoing, origin) with { Joined = joined, Failure = Sentence.Text(failure) });
        await RestoreAsync(origin, release: joined, isUndo: true);
    }

    internal async Task ResumeUndoAsync(CutOverCheckpoint checkpoint)
    {
        var before = checkpoint.Answers(_all);
        var origin = checkpoint.Joined ? Origin(before, await nodes.RunAsync(CutOverStep.Inspect, _all)) : before;
        await RestoreAsync(origin, release: checkpoint.Joined, isUndo: true);
    }

    private static bool AllObserve(Dictionary<string, CutOverAnswer> answers) => answers.Values.All(a => a.Report!.Observing);

    /// <summary>
    /// Where the groups are to be restored. While a member is left, they may still move. After that only the checkpoint is reliable,
    /// because a predecessor that is starting drops its addresses for an election.
    /// </summary>
    private static Dictionary<string, CutOverAnswer> Origin(
        Dictionary<string, CutOverAnswer> before, Dictionary<string, CutOverAnswer> now) =>
        AllObserve(now) || GroupOwners.Nodes(now).Count == 0 ? before : now;

    private IEnumerable<Sentence> Obstacles(Dictionary<string, CutOverAnswer> found)
    {
        if (found.Values.All(a => a.Report!.Retired.Count == 0))
        {
            yield return $"No take-over has retired anything on these nodes, so there is nothing to hand back to.";
            yield break;
        }

        foreach (var (node, report) in found.Select(a => (a.Key, a.Value.Report!)).Where(a => !a.Item2.Observing))
        {
            foreach (var group in report.PartialGroups)
                yield return $"The group {group} is starting, stopping or blocked on {node}. Try again when it has settled.";
            foreach (var group in report.Retired.Count == 0 ? report.Groups : [])
                yield return $"The group {group} runs on {node}, where the previous software never ran. Move it first.";
        }

        if (topology.Timing.DeadtimeMs < ShortestDeadtimeMs && found.Values.Any(a => !a.Report!.Observing))
            yield return $"A hand-back needs a deadtime of at least one second. Raise it first.";
    }

    private async Task RestoreAsync(Dictionary<string, CutOverAnswer> before, bool release, bool isUndo)
    {
        var owners = GroupOwners.Nodes(before);
        if (release)
            await nodes.PhaseAsync($"Release", () => nodes.RunAsync(CutOverStep.Release, _all));
        // If this fails the standby nodes stay retired: alone, their predecessor would take addresses that an owner still has.
        await nodes.PhaseAsync($"Restore on the owners", () => nodes.RunAsync(CutOverStep.Restore, owners));
        await nodes.PhaseAsync($"Restore on the standby nodes", async () =>
        {
            await nodes.RunAsync(CutOverStep.Restore, _all.Except(owners, StringComparer.Ordinal));
            return await nodes.RunAsync(CutOverStep.Resume, _all, endsHandBack: !isUndo);
        });
        await nodes.PhaseAsync($"Verify the hand-back", () =>
            nodes.WaitAsync(_all, GroupOwners.LongestMove(topology), now => GroupOwners.Problems(topology, before, now)));
    }
}
