using ClusterPortal.Agent.Operations.History;
using ClusterPortal.Shared.Alerting;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Monitoring;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Agent.Host.Daemon.Alerting;

/// <summary>Finds the moves that no message has told. The members' facts are on their disks, so it asks only after a start.</summary>
/// <param name="factsOf">By node. One that does not answer is missing.</param>
internal sealed class UntoldMoves(Func<IReadOnlyList<string>, Dictionary<string, IReadOnlyList<NodeEvent>>> factsOf)
{
    /// <summary>The facts of a move follow its start within so many looks, and so do the other groups that move with it.</summary>
    private const int SettlingLooks = 3;

    private const int MostLooks = 2 * AlertTimers.UsualHoldSeconds;

    private string? _starts;

    /// <summary>Since the first start that may be untold; null: there is none.</summary>
    private int? _waited;
    private int _calm;

    public bool IsIdle => _waited is null;

    /// <summary>Called with each look at the cluster, which is once a second unless it is idle.</summary>
    public void Look(ClusterView view)
    {
        var starts = string.Join(' ', view.Reports.Select(report =>
            FormattableString.Invariant($"{report.Incarnation}:{report.Counters.GetValueOrDefault(EventCounters.GroupStarts)}")));
        _calm = starts == _starts ? _calm + 1 : 0;
        _waited = _calm == 0 ? (_waited ?? 0) + 1 : _waited + 1;
        _starts = starts;
    }

    /// <param name="isHeld">A message that will take them along is about to be sent.</param>
    public bool IsDue(bool isHeld) => _waited >= MostLooks || (!IsIdle && _calm >= SettlingLooks && !isHeld);

    /// <summary>What a node has stored before anybody wanted alerts is history.</summary>
    /// <param name="told">See <see cref="State.AlertRecord.ToldMoves"/>.</param>
    public IReadOnlyDictionary<string, long> WithNewNodes(ClusterView view, IReadOnlyDictionary<string, long> told)
    {
        var unknown = view.Reports.Select(report => report.Node).Where(node => !told.ContainsKey(node)).ToList();
        if (unknown.Count == 0 || factsOf(unknown) is not { Count: > 0 } answers)
            return told;
        return told.Concat(answers.Select(answer => KeyValuePair.Create(answer.Key, Newest(answer.Value))))
            .ToDictionary(StringComparer.Ordinal);
    }

    /// <returns>Oldest first, and what has been told with them.</returns>
    public (List<EndedMove> Moves, IReadOnlyDictionary<string, long> Told) Take(ClusterView view, IReadOnlyDictionary<string, long> told)
    {
        if (IsIdle)
            return ([], told);
        var answers = factsOf([.. view.Reports.Select(report => report.Node)]);
        var through = told.ToDictionary(StringComparer.Ordinal);
        foreach (var (node, events) in answers.Where(answer => answer.Value.Count > 0))
        {
            // A node that has been installed again numbers its events from the start.
            if (Newest(events) < through.GetValueOrDefault(node))
                through[node] = 0;
        }

        var untold = Moves(view, answers)
            .Where(one => one.Sequence > through.GetValueOrDefault(one.Move.Story.To!, long.MaxValue)).ToList();
        var isWhole = answers.Count == view.Reports.Count && untold.TrueForAll(one => one.Move.Story.Finished);
        if (!isWhole && _waited < MostLooks)
            return ([], told);
        if (_calm >= SettlingLooks)
            _waited = null;
        foreach (var (move, sequence) in untold)
            through[move.Story.To!] = Math.Max(through[move.Story.To!], sequence);
        var moves = untold.Select(one => one.Move).OrderBy(move => move.Story.StartedAt);
        return untold.Count == 0 ? ([], told) : ([.. EndedMove.InTurn(moves)], through);
    }

    private static long Newest(IReadOnlyList<NodeEvent> events) => events.Select(e => e.Sequence).DefaultIfEmpty().Max();

    /// <summary>With the sequence number of each start on its node, which no wrong clock can disturb.</summary>
    private static IEnumerable<(EndedMove Move, long Sequence)> Moves(
        ClusterView view, Dictionary<string, IReadOnlyList<NodeEvent>> answers) =>
        from move in MemberFailovers.WithArrivals(MemberFailovers.EventsOf(view.Status.Cluster.Name, answers), view.Status.Topology)
        let start = move.Arrival?.Source
        where start is not null && start.Node == move.Story.To
        let ended = new EndedMove(move.Story.Id, move.Story) { WasHeld = move.WasHeld }
        select (ended, answers[start.Node].First(e => e.Order == start.Order).Sequence);
}
