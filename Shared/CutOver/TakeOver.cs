using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.CutOver;

/// <summary>
/// Replaces a running predecessor and leaves its addresses, table and services in place. It can be resumed after any step.
/// </summary>
public sealed class TakeOver(ClusterTopology topology, long revision, CutOverNodes nodes)
{
    private readonly List<string> _all = [.. topology.Nodes.Select(n => n.Name)];

    public TakeOverTerms Terms { get; init; } = new();

    private TakeOverPreflight Preflight => field ??= new(topology, revision, nodes, Terms);

    private ClusterTopology Topology => Preflight.Topology;

    /// <summary>Changes nothing.</summary>
    /// <exception cref="CutOverException">A take-over would be refused.</exception>
    public Task<Dictionary<string, CutOverAnswer>> CheckAsync() =>
        nodes.PhaseAsync($"Preflight", () => Preflight.RunAsync(isDryRun: true));

    /// <exception cref="CutOverException">It was refused, or failed and was handed back as far as possible.</exception>
    public async Task RunAsync()
    {
        var before = await nodes.PhaseAsync($"Preflight", () => Preflight.RunAsync(isDryRun: false));
        await nodes.Save(CutOverCheckpoint.Of(CutOverStage.Changing, before) with { IsStrict = Terms.IsStrict });
        await ChangeAsync(before, joined: false, retired: false);
    }

    /// <summary>Continues an interrupted take-over, or its undo, from the last checkpoint that it saved.</summary>
    /// <exception cref="CutOverException">As for <see cref="RunAsync"/>.</exception>
    public async Task ResumeAsync(CutOverCheckpoint checkpoint)
    {
        if (checkpoint.Stage == CutOverStage.Undoing)
            throw await UndoAsync(Sentence.Reported(checkpoint.Failure), handBack => handBack.ResumeUndoAsync(checkpoint));
        if (checkpoint.Stage == CutOverStage.Preflight)
        {
            await RunAsync();
            return;
        }

        var now = await nodes.InspectForResumeAsync(_all);
        var before = checkpoint.Stage == CutOverStage.Unknown ? Reconstruct(now) : checkpoint.Answers(_all);
        var joined = now.Any(a => before[a.Key].Report!.Observing && !a.Value.Report!.Observing);
        // With nothing changed yet, the preflight runs again: the predecessor may have failed over meanwhile.
        await (joined || now.Values.Any(a => a.Report!.Retired.Count > 0)
            ? ChangeAsync(before, joined, retired: joined && now.Values.All(a => a.Report!.Predecessors.Count == 0))
            : RunAsync());
    }

    /// <summary>A node on which something is retired observed before, and what it is starting ran there.</summary>
    private static Dictionary<string, CutOverAnswer> Reconstruct(Dictionary<string, CutOverAnswer> now) => now.ToDictionary(
        a => a.Key,
        a => a.Value.Report is { Observing: false, Retired: [_, ..] } joined
            ? new CutOverAnswer(joined with { Observing = true, Groups = [.. joined.Groups, .. joined.PartialGroups], PartialGroups = [] })
            : a.Value,
        StringComparer.Ordinal);

    /// <param name="joined">A node has joined the cluster since <paramref name="before"/>.</param>
    /// <param name="retired">The predecessor is gone from all nodes.</param>
    private async Task ChangeAsync(Dictionary<string, CutOverAnswer> before, bool joined, bool retired)
    {
        var owners = GroupOwners.Nodes(before);
        var standbys = _all.Except(owners, StringComparer.Ordinal).ToList();
        var joining = joined
            || before.Values.Any(a => !a.Report!.Observing && a.Report.Groups.Count + a.Report.PartialGroups.Count > 0);
        try
        {
            if (!retired)
                await RetireAsync(before, owners, standbys);
            joining = true;
            await nodes.PhaseAsync($"Adopt", async () =>
            {
                await nodes.RunAsync(CutOverStep.Adopt, owners);
                return await nodes.RunAsync(CutOverStep.Adopt, standbys, owners);
            });
            var after = await nodes.PhaseAsync($"Verify", () => VerifyAsync(before));
            nodes.Found?.Invoke(Moves(before, after));
        }
        catch (CutOverException failure) when (!before.Values.Any(IsEstablished))
        {
            throw await UndoAsync(failure.Reason, handBack => handBack.UndoAsync(before, joining, failure.Reason));
        }
    }

    private async Task RetireAsync(Dictionary<string, CutOverAnswer> before, List<string> owners, List<string> standbys)
    {
        await nodes.PhaseAsync($"Prepare", () => nodes.RunAsync(CutOverStep.Prepare, _all));
        await nodes.PhaseAsync($"Check again", () => ConfirmAsync(before, retired: false));
        // Back to back: a predecessor that outlives its peer by a deadtime takes the peer's addresses, or fences it.
        await nodes.PhaseAsync($"Retire on the standby nodes", () => nodes.RunAsync(CutOverStep.Retire, standbys));
        await nodes.PhaseAsync($"Retire on the owners", async () =>
        {
            await nodes.RunAsync(CutOverStep.Retire, owners);
            await Preflight.RehearseAgainAsync(before);
            return await ConfirmAsync(before, retired: true);
        });
    }

    // Its groups never were the predecessor's, so a hand-back would leave them without failover.
    private static bool IsEstablished(CutOverAnswer answer) => answer.Report is { Observing: false, Retired: [], Groups: [_, ..] };

    private async Task<CutOverException> UndoAsync(Sentence failure, Func<HandBack, Task> undo)
    {
        var cause = Paragraph.Closed(failure);
        try
        {
            await undo(new HandBack(Topology, nodes));
            return new CutOverException($"{cause} The previous software is in charge again.") { HandedBack = true };
        }
        catch (CutOverException second)
        {
            return new CutOverException($"{cause} The hand-back failed too: {Paragraph.Closed(second.Reason)} "
                + $"Failover may be off. Correct the cause, then run take-over or hand-back again.");
        }
    }

    private async Task<bool> ConfirmAsync(Dictionary<string, CutOverAnswer> before, bool retired)
    {
        var now = await nodes.RunAsync(CutOverStep.Inspect, _all);
        CutOverException.ThrowIfAny(Preflight.Obstacles(now));
        CutOverException.ThrowIfAny(Moves(before, now));
        CutOverException.ThrowIfAny(now.Where(a => retired && a.Value.Report!.Predecessors.Count > 0).Select(a => (Sentence)
            $"{string.Join(", ", a.Value.Report!.Predecessors)} runs again on {a.Key}. Stop the supervisor that restarts it."));
        return true;
    }

    private IEnumerable<Sentence> Moves(Dictionary<string, CutOverAnswer> before, Dictionary<string, CutOverAnswer> after) =>
        from name in Topology.Groups.Select(g => g.Name)
        let owner = GroupOwners.Of(name, before).FirstOrDefault()
        where owner is not null && !GroupOwners.Of(name, after).Contains(owner, StringComparer.Ordinal)
        select (Sentence)$"The group {name} has left {owner} during the take-over.";

    private async Task<Dictionary<string, CutOverAnswer>> VerifyAsync(Dictionary<string, CutOverAnswer> before)
    {
        // An owner that finds no quorum stops its groups some time after initdead. The hand-back has to come first.
        var meeting = TimeSpan.FromMilliseconds(Math.Clamp(Topology.Timing.InitdeadMs * 0.75, 3_000, 60_000));
        await nodes.WaitAsync(_all, meeting, now =>
            from answer in now
            from peer in _all.Except([answer.Key, .. answer.Value.Peers], StringComparer.Ordinal)
            select (Sentence)$"{answer.Key} exchanges no heartbeats with {peer}. Check the paths and the firewalls.");
        return await nodes.WaitAsync(_all, GroupOwners.LongestMove(Topology), now => GroupOwners.Problems(Topology, before, now));
    }
}
