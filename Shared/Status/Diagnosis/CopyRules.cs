using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Remedies;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Status.Diagnosis;

/// <summary>A warning about a database's copy has the remedy. The conditions and failures that follow from it would mislead.</summary>
public static class CopyRules
{
    private static readonly string[] Codes = [NodeWarning.NoCurrentCopy, NodeWarning.CopyNeedsRebuild, NodeWarning.CopyBehind];

    /// <summary>Also on a node in standby, and while a copy connects to a new primary: it warns only if that takes long.</summary>
    public static bool Explains(ClusterView view, NodeReport? report, GroupView group, string? resource)
    {
        var found = group.Declared.Resources.FirstOrDefault(r => r.Name == resource);
        if (report is null || found is null || CloneOf(found) is not { } clone)
            return false;
        if (Array.Exists(Codes, code => WarningDescriptors.Names(report.Warnings, code, clone)))
            return true;
        if (found is not PrimaryResource)
            return false;
        var isStandby = report.Membership.Standby || view.Status.Topology.Nodes.Any(node => node.Name == report.Node && node.Standby);
        return CopyView.On(view, report).Any(copy => copy.Resource == clone && (isStandby || copy.State == "behind"));
    }

    /// <summary>The node warns of a copy that the group runs or promotes.</summary>
    public static bool WarnsOfCopy(NodeReport? report, GroupView group) => report is not null
        && group.Declared.Resources.Select(CloneOf).OfType<string>()
            .Any(clone => Array.Exists(Codes, code => WarningDescriptors.Names(report.Warnings, code, clone)));

    /// <summary>What is said of a role on this node only repeats why its copy is impaired.</summary>
    public static bool RepeatsImpairment(NodeReport report, GroupView group, string resource, string? detail) =>
        group.Declared.Resources.FirstOrDefault(r => r.Name == resource) is PrimaryResource role
        && report.Resources.Any(copy => copy.Resource == role.Of && copy.Impaired == true && copy.Detail == detail);

    /// <summary>The node cannot promote its copy, and the problem of that copy says why.</summary>
    public static bool HasImpairedCopy(NodeReport? report, GroupView group) => report is not null && report.Conditions
        .Any(found => found.Group == group.Name && found.RulesOut && RepeatsImpairment(report, group, found.Name, found.Detail));

    /// <summary>A node does not know why its copy lacks a score, so its own words would suggest a fault. Null: they stand.</summary>
    public static Sentence? WordsOfJoining(ClusterView view, NodeReport report, GroupView group, ConditionReport condition)
    {
        if (KeyedText.Of(condition.Detail)?.Key != "promotion.no-score" || !IsJoining(view, report, group, condition.Name))
            return null;
        var clone = CloneOf(group.Declared.Resources.First(r => r.Name == condition.Name));
        return $"{clone} is starting, and can take over once the primary has rated it";
    }

    /// <summary>Settings do not replicate, so the standbys still show what was meant after somebody has changed the primary.</summary>
    public static IEnumerable<Finding> AsynchronousPrimaries(ClusterView view)
    {
        var copies = view.Reports.SelectMany(report => report.Copies ?? [], (report, copy) => (report.Node, Copy: copy)).ToList();
        foreach (var (node, primary) in copies.Where(one => one.Copy is { Primary: true, Asynchronous: true }))
        {
            var clone = primary.Resource;
            var waiting = copies.Where(one => one.Copy.Resource == clone && one.Copy.NeededStandbys > 0);
            var synchronous = Finding.Names(waiting.Select(one => one.Node));
            if (GroupOf(view, clone) is not { } group)
                continue;
            if (primary.CommitAlone == false)
            {
                var remedy = primary.SettingRefusal is { } refusal
                    ? ProblemRemedies.EndRefusal(refusal)
                    : ProblemRemedies.AllowAlterSystem($"/groups/{group.Name}/resources/{clone}/commitAlone");
                yield return new(ProblemCode.NotSynchronous, ProblemSeverity.Warning, SubjectKind.Group, group.Name,
                    $"{clone} on {node} commits without a standby, because ALTER SYSTEM fails there. A failover can lose rows.",
                    remedy)
                { Item = clone, Nodes = [node] };
            }

            if (synchronous.Length == 0 || primary.CommitAlone is not null)
                continue;
            yield return new(ProblemCode.NotSynchronous, ProblemSeverity.Warning, SubjectKind.Group, group.Name,
                $"{clone} on {node} commits without a standby, although it is set to be synchronous on {synchronous}. "
                + $"A failover can lose rows.",
                ProblemRemedies.MatchSynchronousSettings(node))
            { Item = clone, Nodes = [node] };
        }
    }

    /// <summary>Such a copy has no score. The problem of its own group says why it does not run.</summary>
    public static bool IsRoleOfStoppedCopy(ClusterView view, NodeReport report, GroupView group, string resource) =>
        group.Declared.Resources.FirstOrDefault(r => r.Name == resource) is PrimaryResource role
        && GroupOf(view, role.Of) is { IsWanted: true } clones
        && !report.Runs(clones.Name);

    /// <summary>The keys of the problems that say why copies which the group could promote do not run.</summary>
    public static IEnumerable<string> StoppedCopies(ClusterView view, GroupView group)
    {
        foreach (var role in group.Declared.Resources.OfType<PrimaryResource>())
        {
            if (GroupOf(view, role.Of) is not { } clones)
                continue;
            yield return ClusterProblem.KeyOf(ProblemCode.CloneIncomplete, clones.Name);
            if (clones.Unfit.Any(candidate => candidate.Reason == ExclusionReason.Failed))
                yield return ClusterProblem.KeyOf(ProblemCode.GroupFailed, clones.Name);
            foreach (var candidate in clones.Unfit.Where(candidate => candidate.Condition is not null))
                yield return ClusterProblem.KeyOf(ProblemCode.ConditionFailed, clones.Name + "/" + candidate.Condition);
        }
    }

    /// <summary>The resource is the role of a copy that is starting, or that waits for a primary to score it.</summary>
    public static bool IsJoining(ClusterView view, NodeReport report, GroupView group, string? resource) =>
        group.Declared.Resources.FirstOrDefault(r => r.Name == resource) is PrimaryResource role
        && CopyView.On(view, report).FirstOrDefault(copy => copy.Resource == role.Of) switch
        {
            { State: "replicating", Running.Score: >= 0 } => false, // it has its score, so something else rules it out
            { State: "starting" or "replicating" } => true,
            { State: "stopped" } => IsToStart(view, report, role.Of),
            { Running.Replicating: false } => group.Reports.Any(other => other.Report.State == GroupState.Starting),
            _ => false,
        };

    /// <summary>
    /// The failed copy or role is ruled out by its built-in condition. A cleanup cannot change that, and the node clears the failure
    /// itself when the condition passes.
    /// </summary>
    public static bool ClearsItself(NodeReport report, GroupView group, GroupReport failed) =>
        failed.State is GroupState.Failed or GroupState.Stopped or GroupState.Stopping
        && group.Declared.Resources.FirstOrDefault(r => r.Name == failed.FailedResource) is { } found && CloneOf(found) is not null
        && found.OnFail is not (FailureAction.Stop or FailureAction.Fence) && !group.AwaitsElection(report.Node, found.Name)
        && Holds(report, found.Name).Any();

    /// <summary>The node keeps the failed copy stopped. That hold is the problem, and the failure ends with it.</summary>
    public static bool EndsWithHold(NodeReport report, GroupView group, GroupReport failed) => ClearsItself(report, group, failed)
        && Holds(report, CloneOf(group.Declared.Resources.First(r => r.Name == failed.FailedResource))).Any();

    public static bool HasFullDisk(NodeReport report, string clone) =>
        Holds(report, clone).Any(hold => KeyedText.Of(hold.Detail)?.Key == "database.disk-full");

    /// <summary>The keys of the warnings about the copies that the group runs or promotes.</summary>
    public static IEnumerable<string> KeysOf(GroupView group, string node) =>
        group.Declared.Resources.Select(CloneOf).OfType<string>().SelectMany(clone => KeysOf(clone, node));

    /// <summary>The keys of the problems that take a standby away from its primary.</summary>
    public static IEnumerable<string> MissingStandbys(ClusterView view, string? clone) => view.Status.Topology.Nodes.SelectMany(node =>
        KeysOf(clone, node.Name).Concat(Finding.Absence(node.Name)).Concat(Finding.Keys(node.Name, ProblemCode.NodeStandby)));

    /// <summary>The remedy for a group that is down because no copy is known to be current; null: that is not the cause.</summary>
    public static Sentence? RemedyFor(ClusterView view, GroupView group) =>
        group.Declared.Resources.Select(CloneOf).OfType<string>().SelectMany(clone => Choices(view, clone)).FirstOrDefault();

    /// <summary>Names <c>rebuild</c> only where that command would not refuse.</summary>
    public static Sentence RemedyOfHeldCopy(ClusterView view, string warning)
    {
        if (IsBeingRebuilt(warning))
            return ProblemRemedies.Wait;
        var clone = WarningDescriptors.Of(warning).ItemOf(warning) ?? "";
        if (HasLostWrites(warning))
            return ProblemRemedies.SaveLostRows(clone);
        if (Choices(view, clone).FirstOrDefault() is { } choice)
            return choice;
        var hasPrimary = view.Reports.SelectMany(report => report.Copies ?? []).Any(copy => copy.Resource == clone && copy.Primary);
        if (hasPrimary || GroupOf(view, clone) is null)
            return WarningDescriptors.RemedyOf(warning, view.Status.Topology);
        return $"A rebuild needs a primary, and {clone} has none. Start the other copies, and wait for their comparison. "
            + $"If no node has the data, restore a backup on one.";
    }

    public static bool IsBeingRebuilt(string warning) => KeyedText.Of(warning)?.Contains("database.rebuilding") == true;

    /// <summary>The warning is about a former primary that has acknowledged writes which its successor lacks.</summary>
    public static bool HasLostWrites(string warning) => KeyedText.Of(warning)?.Contains("database.lost-writes") == true;

    /// <summary>The remedies of the nodes that ask an operator to choose the next primary.</summary>
    private static IEnumerable<Sentence> Choices(ClusterView view, string clone) => view.Reports.SelectMany(report => report.Warnings)
        .Where(warning => WarningDescriptors.Names([warning], NodeWarning.NoCurrentCopy, clone))
        .Select(warning => WarningDescriptors.RemedyOf(warning, view.Status.Topology));

    private static IEnumerable<ConditionReport> Holds(NodeReport report, string? clone) =>
        report.Conditions.Where(c => c is { Kind: ConditionReport.HostKind, State: ConditionState.Failing } && c.Name == clone);

    private static GroupView? GroupOf(ClusterView view, string clone) =>
        view.Groups.FirstOrDefault(group => group.Declared.Resources.Any(r => r is OcfResource { Coordinated: true } && r.Name == clone));

    private static bool IsToStart(ClusterView view, NodeReport report, string clone) =>
        view.Groups.FirstOrDefault(group => group.Declared.Resources.Any(r => r.Name == clone)) is { IsWanted: true, Plan: { } plan }
        && plan.Candidates.Any(c => c.Node == report.Node && c.Verdict == "chosen")
        && !report.Groups.Any(own => own.Group == plan.Group && own.NeedsCleanup());

    private static IEnumerable<string> KeysOf(string? clone, string node) => Codes.Select(code => ClusterProblem.KeyOf(code, node, clone));

    private static string? CloneOf(Resource resource) =>
        resource is OcfResource { Coordinated: true } ? resource.Name : (resource as PrimaryResource)?.Of;
}
