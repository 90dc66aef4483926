using ClusterPortal.Agent.Simulation;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Tests.Status;

/// <summary>Compares a view with the simulated kernels, cables and processes.</summary>
internal sealed class HostTruth(Cluster cluster, ClusterView view)
{
    public const string FalseSplitBrain = "a dead node is said to hold a VIP beside its successor";
    public const string RunsTwice = "healthy, but a group runs twice";

    private readonly Machine[] _nodes = [.. cluster.Machines.Where(m => cluster.Topology.Nodes.Any(node => node.Name == m.Name))];

    /// <summary>Each difference, in words that stay the same while it lasts.</summary>
    public IEnumerable<string> Differences() => _nodes.Any(IsUnnoticed) ? FalseSplitBrains() :
    [
        .. cluster.Topology.Groups.Where(g => g is { Disabled: false, Unmanaged: not true, Resources.Count: > 0 }).SelectMany(OfGroup),
        .. _nodes.Where(_ => view.Reports.Count > 0).SelectMany(OfNode),
        .. view.Problems.Where(problem => !HasCause(problem)).Select(problem => $"{problem.Key} has no cause on the hosts"),
    ];

    /// <summary>Its agent has hung or lost power, no report says so yet, and its own has not expired.</summary>
    private bool IsUnnoticed(Machine machine) => !machine.Healthy && view.IsReporting(machine.Name);

    /// <summary>The last report of a dead owner must not count against its successor, unless the two were partitioned already.</summary>
    private IEnumerable<string> FalseSplitBrains() => view.Problems
        .Where(p => p.Code == ProblemCode.AddressTwice && !HasCause(p) && cluster.Machines.All(m => m.Clone is null)
            && p.Nodes.Any(node => !cluster[node].Healthy
            && view.ReportOf(node)!.Peers.Any(peer => peer.Up && p.Nodes.Contains(peer.Node))))
        .Select(_ => FalseSplitBrain);

    private IEnumerable<string> OfGroup(Group group)
    {
        var own = view.Problems.Where(p => p is { Severity: ProblemSeverity.Critical, SubjectKind: SubjectKind.Group }
            && p.Subject == group.Name);
        var outage = own.FirstOrDefault(p => p.Code is ProblemCode.GroupDown or ProblemCode.GroupBlocked or ProblemCode.AddressNowhere);
        if (!IsServed(group) && view.Verdict.Grade == "good")
            yield return $"healthy, but {group.Name} is not served";
        if (group.Resources.Any(IsTwice) && view.Verdict.Grade == "good")
            yield return RunsTwice;
        if (!IsServed(group) && outage is null && !Has(ProblemCode.GroupIncomplete, group.Name) && !Has(ProblemCode.ClusterSilent, "")
            && view.Members.All(view.IsReporting) && !IsServedUnedited(group) && !SaysNoCarrier(group))
            yield return $"no problem says that {group.Name} is not served";
        if (outage is { Causes.Count: 0 } && !NamesItsCause(outage, group))
            yield return $"{outage.Key} names no cause: {outage.Message}";
    }

    /// <summary>
    /// No other problem explains it: a failed stop, a wait for time or for a named node, or a topology that allows no node.
    /// </summary>
    private bool NamesItsCause(ClusterProblem outage, Group group) => outage.Data.GetValueOrDefault("waiting") switch
    {
        WaitReasons.NoCandidate => view.Group(group.Name)!.Plan!.Candidates.All(c =>
            c.Reason is "not-preferred" or "no-role" or "apart" or "with" or "after"),
        WaitReasons.Quorum or null => false,
        _ => outage.Data.ContainsKey("on") || _nodes.Any(m => m.Agent?.StateOf(group.Name) is GroupState.Starting or GroupState.Stopping),
    };

    private bool SaysNoCarrier(Group group) => view.Problems.Where(problem => problem.Code == NodeWarning.NoCarrier)
        .SelectMany(problem => problem.Data["warning"].Split([' ', ',']))
        .Any(named => group.Resources.OfType<IpResource>().Any(vip => vip.Address == named));

    private IEnumerable<string> OfNode(Machine machine)
    {
        if (!machine.Healthy && machine.Clone is null && !Has(ProblemCode.NodeLost, machine.Name))
            yield return $"no problem says that {machine.Name} is lost";
        if (machine is { Healthy: true, Standby: true } && !view.Problems.Any(p => p.Subject == machine.Name))
            yield return $"no problem says that {machine.Name} is in standby";
    }

    private bool HasCause(ClusterProblem problem)
    {
        var machine = problem.SubjectKind == SubjectKind.Node ? cluster.Machines.FirstOrDefault(m => m.Name == problem.Subject) : null;
        return problem.Code switch
        {
            ProblemCode.ClusterSilent => !_nodes.Any(m => m.Healthy),
            ProblemCode.NoAgent => machine is null,
            ProblemCode.AgentAway => machine is { Healthy: false, Clone: not null }, // the clone sends its heartbeats
            ProblemCode.NodeLost => !machine!.Healthy || machine.DiskFails,
            ProblemCode.NodePartitioned or ProblemCode.QuorumTwice or ProblemCode.NoCoordinator or ProblemCode.PreviousQuorumRule
                or ProblemCode.LastVote => !IsWhole(),
            ProblemCode.NoQuorum => !IsWhole() || cluster.Topology.Quorum.Policy == QuorumPolicy.Ping,
            ProblemCode.NodeStandby => machine!.Standby || machine.Leaving || machine.DiskFails || machine.Agent?.Core.Dismissed == true
                || cluster.Topology.Nodes.Any(n => n.Name == machine.Name && n.Standby) || HasFailed(machine),
            ProblemCode.NodeMaintenance => machine!.Topology.Nodes.Any(n => n.Name == machine.Name && n.Maintenance),
            ProblemCode.RevisionBehind => machine!.Agent?.Core.Revision < cluster.Revisions.Count,
            ProblemCode.PathDown => _nodes.Any(a => _nodes.Any(b => a != b
                && !cluster.Network.Open(a.Index, b.Index, cluster.Topology.Paths.Index().First(p => p.Item.Name == problem.Subject)
                    .Index))),
            ProblemCode.GroupDown or ProblemCode.AddressNowhere => !IsServed(Declared(problem.Subject), byAgent: true),
            ProblemCode.GroupBlocked => !IsServed(Declared(problem.Subject), byAgent: true)
                || _nodes.Any(m => m.Agent?.Report().Groups.Any(g => g.Group == problem.Subject && g.State == GroupState.Blocked) == true),
            ProblemCode.AddressTwice or ProblemCode.GroupTwice => Declared(problem.Subject).Resources.Any(IsTwice),
            ProblemCode.CloneIncomplete => problem.Nodes.Any(n => !Runs(cluster[n], Declared(problem.Subject), byAgent: true)),
            ProblemCode.FewerDirectors => problem.Nodes.All(n => !Runs(cluster[n], Declared(problem.Subject), byAgent: true)),
            ProblemCode.GroupIncomplete => !Runs(cluster[problem.Nodes[0]], Declared(problem.Subject), byAgent: true)
                && Has(cluster[problem.Nodes[0]], Declared(problem.Subject).Resources[0]),
            ProblemCode.GroupFailed => problem.Nodes.All(n => HasFailed(cluster[n])),
            ProblemCode.ConditionFailed when problem.Data["condition"] == ConditionReport.ServedKind =>
                problem.Nodes.All(n => cluster[n].HasDroppedClients),
            ProblemCode.ConditionFailed => problem.Nodes.All(n => HasFailingCondition(cluster[n], problem.Data["group"])),
            ProblemCode.DeliveryFailed => problem.Nodes.All(n => cluster[n].DeliveryFaults.ContainsKey(problem.Subject)),
            ProblemCode.ProbePortClosed => problem.Nodes.All(n => cluster[n].DeliveryFaults.GetValueOrDefault(problem.Subject) != default),
            ProblemCode.NoStandby => problem.Causes.Count > 0,
            NodeWarning.EditDeferred => machine!.Topology.Groups.Any(g => g.Unmanaged == true)
                || machine.Topology.Nodes.Any(n => n.Name == machine.Name && n.Maintenance),
            NodeWarning.LongLease or NodeWarning.FailoverDelayed =>
                cluster.Revisions.Any(revision => revision.Timing.DeadtimeMs > machine!.Topology.Timing.DeadtimeMs),
            NodeWarning.RecordsUnconfirmed => _nodes.Any(m => m.StoredAttributes is null)
                && cluster.Machines.Any(m => !m.Healthy && cluster.Voters.Votes(m) && machine!.Topology.Nodes.All(n => n.Name != m.Name)),
            NodeWarning.NoCarrier => machine!.Link == Execution.LinkState.NoCarrier,
            NodeWarning.StateUnwritable => machine!.DiskFails,
            NodeWarning.UnorderedCopy => machine!.Kernel.Services.Count > 0,
            NodeWarning.FormerNode => cluster.Machines.Any(other => other != machine && other.Healthy && IsOut(other)),
            // The simulator has a revocation only as an input of the core.
            NodeWarning.Dismissed => IsOut(machine!) || problem.Message.Contains("the portal has revoked", StringComparison.Ordinal),

            // The simulator has these only as inputs of the core.
            ProblemCode.GroupPinned or ProblemCode.PingLost or ProblemCode.PingGroupDown or NodeWarning.CopyAdopted => true,
            _ => false,
        };
    }

    /// <summary>Every node runs with the newest revision and a working disk, and reaches every other.</summary>
    private bool IsWhole() => cluster.Links() is var links && cluster.AllMachines.Count() == _nodes.Length
        && _nodes.All(m => m is { Healthy: true, DiskFails: false } && m.Agent!.Core.Revision == cluster.Revisions.Count
            && !IsOut(m) && _nodes.All(other => links[m.Index].Contains(other.Index)));

    /// <summary>It was removed, or another node has retired its keys.</summary>
    private bool IsOut(Machine machine) =>
        !_nodes.Contains(machine) || _nodes.Any(other => other.Keys.Held[0].Id > machine.Keys.Held[^1].Id);

    private static bool HasFailed(Machine machine) =>
        machine.Agent?.Report().Groups.Any(g => g.FailCount > 0 || g.Error is not null
            || g.State is GroupState.Failed or GroupState.Blocked) == true;

    private bool HasFailingCondition(Machine machine, string group) => machine.Conditions.GetValueOrDefault(group).RulesOut
        || machine.Link != Execution.LinkState.Up
        || cluster.Troubles.Hanging.Contains((machine.Name, group))
        || Declared(group).Resources.Any(r => r is IpResource { Interface: { } name } && name == cluster.Troubles.MissingInterface)
        || machine.PromotionReports.Any(c => c.Group == group && c.State == ConditionState.Failing);

    private bool Has(string code, string subject) => view.Problems.Any(p => p.Code == code && p.Subject == subject);

    private Group Declared(string group) => cluster.Topology.Groups.First(g => g.Name == group);

    private bool IsServed(Group group, bool byAgent = false) => cluster.AllMachines.Any(machine => Runs(machine, group, byAgent));

    /// <summary>A host runs all of it as an earlier revision declared it, and a problem says that the edit waits there.</summary>
    private bool IsServedUnedited(Group group) => view.Problems.Any(p =>
        ((p.Code == NodeWarning.EditDeferred && p.Item == group.Name)
            || (p.Code == ProblemCode.RevisionBehind && cluster[p.Subject].Topology.Groups.Any(held =>
                held.Name == group.Name && Runs(cluster[p.Subject], held, byAgent: true))))
        && cluster.Revisions.SelectMany(r => r.Groups).Any(old => old.Name == group.Name && Runs(cluster[p.Subject], old, byAgent: true)));

    /// <param name="byAgent">What a dead agent has left behind, or what is starting, held or stopping, does not count.</param>
    private static bool Runs(Machine machine, Group group, bool byAgent) => group.Resources.All(resource => Has(machine, resource))
        && (!byAgent || (machine.Healthy && machine.Agent!.StateOf(group.Name) == GroupState.Started && !IsHeld(machine, group)));

    private static bool IsHeld(Machine machine, Group group) =>
        machine.Agent!.Report().Groups.Any(report => report.Group == group.Name && report.IsHeld());

    private bool IsTwice(Resource resource) => resource is { Exclusive: true, OnEveryMember: false } and not DirectorResource
        && cluster.AllMachines.Count(machine => Has(machine, resource)) > 1;

    private static bool Has(Machine machine, Resource resource) =>
        resource is IpResource vip ? machine.Serves(vip) : resource.EndsWithLease || machine.Kernel.Services.Contains(resource.Identity);
}
