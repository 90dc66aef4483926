using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Remedies;
using static ClusterPortal.Shared.Contracts.ProblemSeverity;
using static ClusterPortal.Shared.Status.Diagnosis.Finding;

namespace ClusterPortal.Shared.Status.Diagnosis;

/// <summary>
/// The problems of a cluster that other software runs. No service depends on the agents yet, so their quorum and most warnings are none.
/// </summary>
public static class WatchRules
{
    public const string UnknownState = "state-unknown";

    private const int MostSettings = 10;

    public static IEnumerable<Finding> Of(ClusterView view) =>
    [
        Observing(view),
        .. view.Groups.Where(group => group.IsWanted && !Watching.IsChanging(view, group.Name)).SelectMany(group => Vips(view, group)),
        .. Services(view),
        .. SilentNodes(view),
        .. view.Reports.Where(report => !IsOnlyVoter(view, report.Node)).SelectMany(Faults),
        .. UnequalSettings(view).Take(MostSettings),
        .. WarningRules.Of(view).Select(warning => EndangersWatching(warning.Code) ? warning : warning with { Severity = Info }),
    ];

    /// <summary>The problems with this code are still looked for while the agents observe.</summary>
    public static bool Finds(string code) => code is ProblemCode.AddressTwice or ProblemCode.AddressNowhere or ProblemCode.NotServed
        or ProblemCode.ServiceDead or ProblemCode.ServerDown or ProblemCode.AgentAway or ProblemCode.CannotTakeOver
        or ProblemCode.FilesDiffer || EndangersWatching(code);

    /// <summary>The agent could not record a failover, or could not tell it.</summary>
    private static bool EndangersWatching(string code) => code is NodeWarning.DiskLow or NodeWarning.AlertUndelivered;

    private static Finding Observing(ClusterView view)
    {
        var observers = view.Reports.Where(report => report.IsObserving()).Select(report => report.Node).ToList();
        if (view.Status.Topology.Incomplete == true)
        {
            return new(ProblemCode.Observing, Warning, SubjectKind.Cluster, "",
                $"The agents on {Names(observers)} only observe, and cannot take over.", ProblemRemedies.CompleteTopology)
            { Nodes = observers };
        }

        return new(ProblemCode.Observing, IsAsIntended(view) ? Info : Warning, SubjectKind.Cluster, "",
            $"The agents on {Names(observers)} only observe, so ClusterPortal does not fail over.", ProblemRemedies.TakeOver)
        {
            Nodes = observers,
            Action = new(OperationKind.TakeOver),
        };
    }

    /// <summary>
    /// A cluster that was enrolled to be watched, or handed back, is well while each VIP has one owner. Any other awaits its take-over,
    /// and a script may wait for a good verdict before it removes the previous software.
    /// </summary>
    private static bool IsAsIntended(ClusterView view)
    {
        var vips = view.Groups.Where(group => group.IsWanted).SelectMany(group => group.Addresses).ToList();
        var isSeenWhole = view.Reports.Count == view.Status.Nodes.Count && view.Reports.All(report => report.IsOnlyWatching());
        return isSeenWhole && vips.Count > 0 && vips.TrueForAll(vip => view.HoldersOf(vip).Count() == 1);
    }

    private static IEnumerable<Finding> Vips(ClusterView view, GroupView group)
    {
        var shared = group.Addresses.FirstOrDefault(vip => view.HoldersOf(vip).Skip(1).Any());
        if (shared is not null && !group.Declared.OnEveryMember)
            yield return Twice(view, group, shared);
        var missing = group.Addresses.Where(vip => !view.HoldersOf(vip).Any() && HasServed(view, vip)).ToList();
        if (missing.Count > 0 && Watching.SeesAll(view, group))
            yield return Nowhere(group, missing);
    }

    private static Finding Twice(ClusterView view, GroupView group, string vip)
    {
        var holders = view.HoldersOf(vip).ToList();
        return new(ProblemCode.AddressTwice, Critical, SubjectKind.Group, group.Name,
            $"{vip} is held by {Names(holders)} (split-brain).", ProblemRemedies.ReconnectPredecessors)
        {
            Nodes = holders,
            Data = [("address", vip)],
            Suspects = [ProblemCode.FilesDiffer, .. holders.SelectMany(node => Keys(node, ProblemCode.CannotTakeOver))],
        };
    }

    private static Finding Nowhere(GroupView group, List<string> vips) =>
        new(ProblemCode.AddressNowhere, Critical, SubjectKind.Group, group.Name,
            $"No node holds {Some(vips)} of group {group.Name}.", ProblemRemedies.CheckPredecessors)
        {
            Data = [("address", vips[0])],
            Suspects = [.. group.Reports.SelectMany(on => Keys(on.Node, ProblemCode.CannotTakeOver))],
        };

    /// <summary>A VIP that was only added to the topology is unknown to the previous software, and has no clients.</summary>
    private static bool HasServed(ClusterView view, string vip)
    {
        var former = view.Reports.SelectMany(report => report.CutOver?.Watch?.FormerAddresses ?? []);
        var answered = view.Observers.SelectMany(report => report.Observations ?? []).Where(test => test.Worked);
        return former.Concat(answered.SelectMany(test => test.Addresses)).Contains(vip, StringComparer.Ordinal);
    }

    /// <summary>ldirectord fills the table only after the VIP has arrived. An observer carries out no action.</summary>
    private static IEnumerable<Finding> Services(ClusterView view)
    {
        var moving = view.Groups.Where(group => Watching.IsChanging(view, group.Name))
            .SelectMany(group => IpvsCompiler.ServicesOf(view.Status.Topology, group.Enabled))
            .Select(service => service.Name).ToHashSet(StringComparer.Ordinal);
        return ServiceRules.Of(view).Where(IsLasting).Select(finding => finding with { Action = null });

        bool IsLasting(Finding finding) => finding.Code switch
        {
            ProblemCode.ServiceDead => finding.Severity == Critical && !moving.Contains(finding.Subject),
            ProblemCode.ServerDown => true,
            _ => false,
        };
    }

    /// <summary>Only a portal can tell. Observers send no heartbeats, and often cannot ask each other.</summary>
    private static IEnumerable<Finding> SilentNodes(ClusterView view) =>
        from node in view.Status.Nodes
        where view.Status.SeenFrom is null && node.Enrolled && !view.IsReporting(node.Name)
        select new Finding(ProblemCode.AgentAway, Warning, SubjectKind.Node, node.Name,
            $"The agent on {node.Name} does not report, so the state of that node is unknown.", ProblemRemedies.AskAgent(node.Name))
        {
            Since = node.ReportedAt,
        };

    /// <summary>After a hand-back, a witness observes too. It has no previous software, and nothing to take over.</summary>
    private static bool IsOnlyVoter(ClusterView view, string node) =>
        view.Groups.Count > 0 && !view.Groups.Any(group => ClusterJudge.MayRun(view.Status.Topology, group.Declared, node));

    private static IEnumerable<Finding> Faults(NodeReport report)
    {
        if (report.CutOver?.Watch is not { Fault: { } fault } watch)
            yield break;
        if (watch.StateUnknown == true)
        {
            yield return new(ProblemCode.CannotTakeOver, Warning, SubjectKind.Node, report.Node,
                $"It is unknown whether {report.Node} can take over: {Sentence.Reported(fault)}.",
                ProblemRemedies.ReloadKeepalived(report.Node))
            { Data = [("reason", UnknownState)] };
            yield break;
        }

        yield return new(ProblemCode.CannotTakeOver, Warning, SubjectKind.Node, report.Node,
            $"{report.Node} cannot take over: {Sentence.Reported(fault)}.", ProblemRemedies.RepairPredecessor(report.Node));
    }

    private static IEnumerable<Finding> UnequalSettings(ClusterView view)
    {
        var settings = view.Reports.SelectMany(report => report.CutOver?.Watch?.Settings ?? [], (report, one) => (report.Node, Its: one));
        foreach (var alike in settings.GroupBy(found => (found.Its.Name, found.Its.KeyId)))
        {
            if (!alike.DistinctBy(found => found.Its.Digest, StringComparer.Ordinal).Skip(1).Any())
                continue;
            var places = Some(alike.Select(found => $"{found.Node}:{found.Its.Place}"));
            yield return new(ProblemCode.FilesDiffer, Warning, SubjectKind.Cluster, "",
                $"The nodes' files differ in {alike.Key.Name}: {places}.", ProblemRemedies.AlignFiles)
            {
                Item = alike.Key.Name,
                Nodes = [.. alike.Select(found => found.Node)],
            };
        }
    }
}
