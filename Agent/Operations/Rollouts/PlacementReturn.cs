using ClusterPortal.Agent.Operations.Actions;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Rollouts;

/// <summary>
/// Moves groups back to their nodes after a rollback. Without failback, the old topology alone would leave them where the change has
/// put them. It has no clock and no I/O.
/// </summary>
/// <param name="owners">By group, from before the change.</param>
/// <param name="revision">Of the rollback.</param>
internal sealed class PlacementReturn(IReadOnlyDictionary<string, string> owners, long revision)
{
    /// <summary>For the revision to arrive, and for the former owner's conditions to pass again.</summary>
    private static readonly TimeSpan LongestWait = TimeSpan.FromSeconds(15);

    private readonly Dictionary<string, string> _open = new(owners, StringComparer.Ordinal);
    private readonly Dictionary<string, TimeSpan> _pinnedUntil = new(StringComparer.Ordinal);
    private readonly HashSet<string> _cleaned = new(StringComparer.Ordinal);

    /// <value>No harm is known and no move was announced, so only a group that fails its tests moves.</value>
    public bool IsCancellation { get; init; }

    /// <value>The groups that an interrupted return may have pinned. They are pinned again, so that their release follows.</value>
    public IReadOnlyList<string> OwnPins { get; init; } = [];

    public bool IsOver => _open.Count == 0;

    public List<Sentence> Findings { get; } = [];

    public static Dictionary<string, string> OwnersIn(ClusterView view) => view.Groups
        .Where(group => group is { IsWanted: true, Declared.OnEveryMember: false, Owners: [_] })
        .ToDictionary(group => group.Name, group => group.Owners[0], StringComparer.Ordinal);

    /// <summary>The commands to send now. The agents know only pins, so each move is followed by its release.</summary>
    /// <param name="age">Of the rollback.</param>
    public List<AgentCommand> Next(ClusterView view, TimeSpan age) =>
    [
        .. _open.ToList().Select(one => _pinnedUntil.TryGetValue(one.Key, out var until)
            ? Release(view, one.Key, one.Value, isLate: age > until && !new Relocation(view, [one.Key]).IsUnderWay(view.Status))
            : Move(view, one.Key, one.Value, age)).OfType<AgentCommand>(),
    ];

    private static bool MayRun(GroupView group, string node) =>
        group.Plan?.Candidates.Any(candidate => candidate.Node == node && candidate.Verdict != "ruled-out") == true;

    private AgentCommand? Move(ClusterView view, string name, string home, TimeSpan age)
    {
        var group = view.Group(name);
        if (group is not null && OwnPins.Contains(name, StringComparer.Ordinal) && (group.PinnedTo ?? home) == home)
            return Pin(view, name, home, age);
        var isCurrent = group?.PlannedBy is { } coordinator && view.ReportOf(coordinator)!.RevisionNumber == revision;
        var isHome = view.OwnerOf(name) == home ? (group!.Plan?.Target ?? home) == home : isCurrent && group!.Plan!.Target == home;
        if (isHome || !view.IsReporting(home) || view.Status.Cluster.Revision > revision || age > LongestWait
            || (isCurrent && Stays(view, group!)))
        {
            Close(view, name, home);
            return null;
        }

        // The node served before the change, so the change has caused its yield. Left alone, that would also block the next one.
        var hasRollback = view.ReportOf(home)!.RevisionNumber == revision;
        if (isCurrent && hasRollback && Relocation.HasYielded(view, name, home))
            return _cleaned.Add(name) ? new(Guid.Empty, OperationKind.Cleanup, name, home) : null;
        return isCurrent && MayRun(group!, home) ? Pin(view, name, home, age) : null;
    }

    private AgentCommand Pin(ClusterView view, string name, string home, TimeSpan age)
    {
        _pinnedUntil[name] = age + new Relocation(view, [name]).Within;
        return new(Guid.Empty, OperationKind.Move, name, home);
    }

    /// <summary>A pin is an operator's word, and a second switchover of a database that serves would only add a risk.</summary>
    private bool Stays(ClusterView view, GroupView group) => group.PinnedTo is not null
        || ((IsCancellation || group.Declared.Resources.Any(resource => resource is PrimaryResource))
            && !view.Served.All.Any(one => one.Group == group.Name && one.State == ServedState.NotServed));

    private AgentCommand? Release(ClusterView view, string name, string home, bool isLate)
    {
        var group = view.Group(name);
        var isOverruled = group?.PinnedTo is { } pin && pin != home;
        if (group is not null && !isLate && !isOverruled && view.ReportOf(home)?.Runs(name) != true
            && (group.Plan is null || MayRun(group, home)))
            return null;
        Close(view, name, home);
        return isOverruled ? null : new(Guid.Empty, OperationKind.Move, name);
    }

    private void Close(ClusterView view, string name, string home)
    {
        _open.Remove(name);
        if (_pinnedUntil.ContainsKey(name) && view.ReportOf(home)?.Runs(name) == true)
            Findings.Add($"{name} has moved back to {home}.");
        else if (view.Group(name)?.Plan?.Target is { } other && other != home)
            Findings.Add($"{name} stays on {other}. Before the change it ran on {home}.");
    }
}
