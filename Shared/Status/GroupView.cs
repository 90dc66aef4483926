using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Status;

/// <summary>One group, according to the current reports.</summary>
public sealed class GroupView
{
    internal GroupView(Group declared, IEnumerable<(string Node, GroupReport Report)> reports, PlacementReport? plan, string? plannedBy)
    {
        (Declared, Enabled, Plan, PlannedBy) = (declared, EnabledResources.Of(declared), plan, plannedBy);
        Reports = [.. reports];
        Owners = [.. Reports.Where(r => r.Report is { State: GroupState.Started } or { State: GroupState.Starting, RunsUpTo: not null })
            .Where(r => !r.Report.IsHeld()).Select(r => r.Node)];
        Foremost = Reports.Where(r => r.Report.State != GroupState.Stopped).OrderBy(r => Rank(r.Report))
            .Select(r => ((string, GroupReport)?)r).FirstOrDefault();
    }

    public string Name => Declared.Name;

    public Group Declared { get; }

    /// <value>Without its disabled resources.</value>
    public Group Enabled { get; }

    /// <value>The cluster has to keep it running: it is enabled, managed and not empty.</value>
    public bool IsWanted => Enabled is { Disabled: false, Unmanaged: not true, Resources.Count: > 0 };

    public IEnumerable<string> Addresses => Enabled.Resources.OfType<IpResource>().Select(resource => resource.Address);

    public IReadOnlyList<(string Node, GroupReport Report)> Reports { get; }

    /// <value>The nodes on which it has started and is not held, also while resources are appended to it or removed from its end.</value>
    public IReadOnlyList<string> Owners { get; }

    /// <value>The report that stands for the group; null if it is stopped everywhere. A failure counts only while nothing runs.</value>
    public (string Node, GroupReport Report)? Foremost { get; }

    /// <value>Null: the coordinator does not report, or there is none.</value>
    public PlacementReport? Plan { get; }

    public string? PlannedBy { get; }

    /// <value>The node to which a move has pinned it; null: none.</value>
    public string? PinnedTo => Plan?.PinnedTo ?? Plan?.Candidates.FirstOrDefault(c => c is { Verdict: "chosen", Reason: "move" })?.Node;

    /// <value>How many nodes could run it now, its owner included; null without a plan.</value>
    public int? EligibleNodes => Plan?.Candidates.Count(c => c.Verdict != "ruled-out");

    /// <value>The nodes that the topology allows, but their present state does not. A leader's followers are as they should be.</value>
    public IEnumerable<CandidateReport> Unfit =>
        (Plan?.Candidates ?? []).Where(c => c.IsUnfit() && !(c.Reason == "condition" && FollowsLeader(c.Condition))
            && !(c.Reason == "host" && AwaitsElection(c.Node, c.Condition)));

    /// <summary>That condition is meant to pass on one node only.</summary>
    public bool FollowsLeader(string? condition) => Declared.Conditions?.Any(c => c.Name == condition && c.Leader == true) == true;

    /// <summary>
    /// The condition is the promotion score of a healthy secondary that has none. The mariadb agent sets one only without a primary.
    /// </summary>
    public bool AwaitsElection(string node, string? condition) =>
        Electable.Contains(node, StringComparer.Ordinal) && Declared.Resources.Any(r => r is PrimaryResource && r.Name == condition);

    internal IReadOnlyList<string> Electable { get; init; } = [];

    private static int Rank(GroupReport report) => report.State switch
    {
        GroupState.Blocked => 0,
        _ when report.IsHeld() => 3,
        GroupState.Started => 1,
        GroupState.Starting => 2,
        GroupState.Stopping => 4,
        _ => 5,
    };
}
