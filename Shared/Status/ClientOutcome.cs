using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status.Diagnosis;

namespace ClusterPortal.Shared.Status;

/// <summary>
/// What clients get now from one virtual service, or from the VIPs of one group. A known outage outweighs the tests: a fallback passes a
/// client check, and a group that runs nowhere may have no observer.
/// </summary>
/// <param name="Seen">The tests of the service, or of the VIP that fares worst.</param>
/// <param name="Addresses">How many VIPs it stands for.</param>
/// <param name="Outage">The critical problem that keeps clients from it; null: none.</param>
public sealed record ClientOutcome(ServedStatus Seen, int Addresses, ClusterProblem? Outage)
{
    public (SubjectKind Kind, string Name) Subject =>
        Seen.Service is { } service ? (SubjectKind.Service, service) : (SubjectKind.Group, Seen.Group);

    public ServedState State => Outage is null ? Seen.State : ServedState.NotServed;

    /// <value>Who saw what, or the known outage that no observer shows.</value>
    public string Message => State == Seen.State ? Seen.Message : Outage!.Message;

    /// <value>Sort key: what needs attention comes first.</value>
    public int Rank => Outage is null ? ServedView.Rank(Seen) : 0;

    /// <summary>A critical problem with this code keeps clients from its group or service.</summary>
    public static bool IsOutage(string code) => code is ProblemCode.GroupDown or ProblemCode.GroupBlocked or ProblemCode.AddressNowhere
        or ProblemCode.ServiceDead or ProblemCode.NotServed or ProblemCode.NotAnnounced or ProblemCode.NotAttached
        or ProblemCode.ProbePortClosed or NodeWarning.NoCarrier or NodeWarning.CannotCommit;

    public static bool IsOutage(ClusterProblem problem) => problem is { Severity: ProblemSeverity.Critical } && IsOutage(problem.Code);

    internal static List<ClientOutcome> Of(ClusterView view)
    {
        var outages = view.Problems.Where(IsOutage)
            .ToLookup(p => (p.SubjectKind, p.Subject));
        return [.. view.ServedAsShown.Select(seen => new ClientOutcome(seen, 1, outages.Count == 0 ? null : OutageOf(seen)))
            .GroupBy(one => one.Subject).Select(alike => alike.MinBy(one => one.Rank)! with { Addresses = alike.Count() })];

        ClusterProblem? OutageOf(ServedStatus seen) => outages[(SubjectKind.Group, seen.Group)]
            .Concat(outages[(SubjectKind.Service, seen.Service ?? "")])
            .Concat(view.HoldersOf(seen.Address ?? "").SelectMany(node => outages[(SubjectKind.Node, node)]))
            .Where(problem => Hits(problem, seen, view)).MinBy(problem => problem.Code == ProblemCode.NotServed);
    }

    /// <summary>A peer that runs without heartbeats may well serve the group, so only the tests can tell.</summary>
    internal static bool MayBeServedByUnheardPeer(ClusterView view, ClusterProblem down, ServedStatus? seen) =>
        seen is { State: not ServedState.NotServed }
        && view.Problems.Any(cause => cause.Code == NodeWarning.PeerUnheard && down.Causes.Contains(cause.Key, StringComparer.Ordinal));

    /// <summary>A problem of a group or node may concern only some of its VIPs.</summary>
    private static bool Hits(ClusterProblem problem, ServedStatus seen, ClusterView view) => problem.Code switch
    {
        ProblemCode.NotServed => seen.State == ServedState.NotServed || problem.Data.GetValueOrDefault("reason") == FailingChecks.Reason,
        ProblemCode.GroupDown or ProblemCode.GroupBlocked => view.OwnerOf(seen.Group) is null
            && !MayBeServedByUnheardPeer(view, problem, seen),
        ProblemCode.AddressNowhere or ProblemCode.NotAnnounced => seen.Address is { } vip && !view.AnnouncersOf(vip).Any(),
        ProblemCode.NotAttached => problem.Data.GetValueOrDefault("address") == seen.Address,
        NodeWarning.NoCarrier => problem.Data["warning"].Split([' ', ',']).Contains(seen.Address, StringComparer.Ordinal),
        NodeWarning.CannotCommit =>
            view.Group(seen.Group)?.Declared.Resources.Any(r => r is Topology.PrimaryResource role && role.Of == problem.Item) == true,
        _ => true,
    };
}
