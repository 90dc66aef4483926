using System.Globalization;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Status;

/// <summary>
/// Says how a cluster stands, from what its agents said lately and from nothing else. The worst finding is the verdict;
/// its particulars are named in <see cref="Verdict"/> and go into the sentence <c>Verdict_</c> and the word.
/// </summary>
public static class ClusterJudge
{
    /// <summary>Of a long list in a sentence.</summary>
    private const int MostNamed = 5;

    private static readonly PerSnapshot<Verdict> Verdicts = new(Judge);
    private static readonly PerSnapshot<ClusterSummary> Summaries = new(Summarize);

    /// <summary>A row of the overview, and the verdict of every page of the cluster.</summary>
    public static ClusterSummary Summary(ClusterStatus status, DateTimeOffset now) => Summaries.Of(status, now);

    /// <summary>Worst first, then by name.</summary>
    public static IReadOnlyList<ClusterSummary> WorstFirst(IEnumerable<ClusterSummary> clusters) =>
        [.. clusters.OrderBy(c => Rank(c.Verdict.Grade)).ThenBy(c => c.Cluster.Name, StringComparer.Ordinal)];

    /// <summary>Sort key of a grade: what needs attention comes first.</summary>
    public static int Rank(string grade) => grade switch { "bad" => 0, "warn" => 1, "unknown" => 2, _ => 3 };

    public static Verdict Verdict(ClusterStatus status, DateTimeOffset now) => Verdicts.Of(status, now);

    /// <summary>Every address that the cluster should keep up: not those that are disabled or unmanaged.</summary>
    public static IEnumerable<(string Address, Group Group)> Addresses(ClusterTopology topology) =>
        EnabledResources.Of(topology).Groups.Where(g => !g.Disabled && g.Unmanaged != true)
            .SelectMany(g => g.Resources.OfType<IpResource>().Select(r => (r.Address, g)));

    /// <summary>The node a group would run on if all were well; null when none may.</summary>
    public static string? Preferred(ClusterTopology topology, Group group)
    {
        var scores = group.Preferences.ToDictionary(p => p.Node, p => p.Score, StringComparer.Ordinal);
        return topology.Nodes
            .Where(n => !group.PreferredOnly || scores.ContainsKey(n.Name))
            .Where(n => scores.GetValueOrDefault(n.Name) >= 0 && n.Roles.Contains(NodeRole.Director))
            .OrderByDescending(n => scores.GetValueOrDefault(n.Name))
            .ThenByDescending(n => n.Priority)
            .FirstOrDefault()?.Name;
    }

    private static ClusterSummary Summarize(ClusterStatus status, DateTimeOffset now)
    {
        var fresh = Fresh(status, now);
        var partition = QuorateMembers(fresh);
        return new ClusterSummary(
            status.Cluster,
            Verdict(status, now),
            status.Nodes.Count,
            status.Nodes.Count(n => partition.Contains(n.Name)),
            status.Nodes.Count(n => n.Connected),
            fresh.Count(r => RevisionMatch.IsCurrent(status, r)),
            [.. Addresses(status.Topology).Select(a => new AddressOwner(a.Address, Owners(fresh, a.Address).FirstOrDefault()))],
            status.Nodes.Max(n => n.ReportedAt),
            status.Failovers is [var newest, ..] ? newest : null)
        {
            OpenAlerts = status.Alerts.Open,
            Readiness = status.Readiness,
        };
    }

    private static Verdict Judge(ClusterStatus status, DateTimeOffset now)
    {
        var fresh = Fresh(status, now);
        var verdict = Disagreement(status, fresh)
            ?? Silence(status, fresh)
            ?? Observing(fresh)
            ?? Addressing(status, fresh)
            ?? Fault(fresh, "bad")
            ?? NoCoordinator(status, fresh)
            ?? Outages(status, fresh)
            ?? Withdrawn(fresh)
            ?? LostServers(status, fresh)
            ?? FailingCondition(status, fresh)
            ?? (QuorateMembers(fresh).Count >= status.Nodes.Count(n => !HasNoAgent(n)) ? Fault(fresh, "warn") : null)
            ?? Membership(status, fresh)
            ?? Shortcomings(status, fresh, now)
            ?? MissingAgents(status)
            ?? Healthy(status, fresh);
        if (fresh.Count > 0 && QuorumChange.Pending(status, status.Topology) is { } change)
            verdict = WithPreviousRule(verdict, change);
        return fresh.Exists(Balancing.IsSimulated) ? NotBalanced(verdict) : verdict;
    }

    private static Verdict WithPreviousRule(Verdict verdict, QuorumChange change) => verdict with
    {
        Data = new Dictionary<string, string>(verdict.Data, StringComparer.Ordinal)
        {
            ["previousRule"] = change.RisksSplitBrain ? "any-vote" : "majority",
            ["waitingFor"] = string.Join(", ", change.WaitingFor),
            ["needed"] = Number(change.Needed),
            ["total"] = Number(change.Total),
        },
    };

    /// <summary>With a simulated table no verdict may say that all is well or that clients are served.</summary>
    private static Verdict NotBalanced(Verdict verdict)
    {
        var data = new Dictionary<string, string>(verdict.Data, StringComparer.Ordinal) { ["ipvs"] = "simulated: nothing is balanced" };
        if (verdict.Word is "on-standby" or "node-lost")
            data["reason"] = "not-balanced";
        return verdict.Grade == "good" ? new Verdict("warn", "not-balanced", data) : verdict with { Data = data };
    }

    private static Verdict? Fault(List<NodeReport> fresh, string grade) =>
        NodeFaults.Of(fresh).FirstOrDefault(f => f.Grade == grade) is { } fault
            ? Of(grade, "degraded", ("reason", NodeFaults.Reason), ("nodes", fault.Node), ("fault", fault.Code), ("warning", fault.Warning))
            : null;

    private static Verdict? NoCoordinator(ClusterStatus status, List<NodeReport> fresh) =>
        Coordination.HeldUpBy(status.Topology, fresh) is [_, ..] nodes
            ? Of("bad", "degraded", ("reason", Coordination.Missing), ("nodes", string.Join(", ", nodes)))
            : null;

    private static Verdict? Withdrawn(List<NodeReport> fresh) => Fault(fresh.FindAll(Coordination.HasWithdrawn), "warn");

    private static Verdict? LostServers(ClusterStatus status, List<NodeReport> fresh)
    {
        var servers = fresh.SelectMany(r => Balancing.Unconfirmed(status.Topology, r))
            .Distinct(StringComparer.Ordinal).Take(MostNamed).ToList();
        return servers.Count > 0 ? Of("warn", "degraded", ("reason", "server-lost"), ("what", string.Join(", ", servers))) : null;
    }

    /// <summary>On the owner it means that clients may not be served. On a standby it is less urgent than a lost node.</summary>
    private static Verdict? FailingCondition(ClusterStatus status, List<NodeReport> fresh)
    {
        var whole = QuorateMembers(fresh).Count == status.Nodes.Count;
        var failing = fresh.SelectMany(r => r.Conditions
            .Where(c =>
            c.State == ConditionState.Failing && (whole || r.Groups.Any(g => g.Group == c.Group && g.State == GroupState.Started)))
            .Select(c => (r.Node, c.Group, c.Name))).ToList();
        if (failing is not [var first, ..])
            return null;
        var nodes = string.Join(", ", failing.Where(f => (f.Group, f.Name) == (first.Group, first.Name)).Select(f => f.Node));
        return Of("warn", "degraded", ("reason", "condition"), ("what", first.Name), ("group", first.Group), ("nodes", nodes));
    }

    /// <summary>Comes first: every other finding would compare the nodes with a topology that they do not run.</summary>
    private static Verdict? Disagreement(ClusterStatus status, List<NodeReport> fresh)
    {
        List<UnknownRevision> unknown =
        [
            .. status.UnknownRevisions,
            .. fresh.Where(r => RevisionMatch.IsUnknown(status, r)).Select(r => new UnknownRevision(r.Node, r.RevisionNumber)),
        ];
        var nodes = string.Join(", ", unknown.Select(u => u.Node).Distinct(StringComparer.Ordinal));
        return unknown.Count == 0
            ? null
            : Of("bad", "degraded", ("reason", "revision-unknown"), ("nodes", nodes), ("what", Number(unknown.Max(u => u.Number))));
    }

    private static Verdict? Silence(ClusterStatus status, List<NodeReport> fresh)
    {
        if (status.Nodes.All(n => n.Report is null))
            return Of("unknown", "waiting-for-agents", ("enrolled", Number(status.Nodes.Count(n => n.Enrolled))), ("total", Number(status.Nodes.Count)));
        return fresh.Count == 0 ? Of("unknown", "blind") : null;
    }

    /// <summary>While no agent runs a group, the missing quorum and addresses are no outage: other software serves.</summary>
    private static Verdict? Observing(List<NodeReport> fresh) =>
        fresh.Where(r => r.CutOver is { Observing: true }).Select(r => r.Node).ToList() is [_, ..] nodes
        && fresh.TrueForAll(r => r.Groups.All(g => g.State == GroupState.Stopped))
            ? Of("warn", "observing", ("nodes", string.Join(", ", nodes)))
            : null;

    private static Verdict? Addressing(ClusterStatus status, List<NodeReport> fresh)
    {
        foreach (var (address, _) in Addresses(status.Topology))
        {
            var owners = Owners(fresh, address).ToList();
            if (owners.Count > 1)
                return Of("bad", "address-twice", ("address", address), ("nodes", string.Join(", ", owners)));
        }

        if (fresh.TrueForAll(r => !r.Membership.Quorate))
            return NoQuorum(status, fresh);

        foreach (var (address, group) in Addresses(status.Topology))
        {
            if (!Owners(fresh, address).Any())
                return Of("bad", "address-nowhere", ("address", address), ("group", group.Name));
        }

        return null;
    }

    /// <summary>The agents need a quorum of the previous voters to agree on fewer, so removing too many stops the cluster.</summary>
    private static Verdict NoQuorum(ClusterStatus status, List<NodeReport> fresh)
    {
        (string, string)[] votes =
            [("votes", Number(fresh.Max(r => r.Membership.Votes))), ("needed", Number(fresh.Max(r => r.Membership.VotesNeeded)))];
        var configured = status.Topology.Nodes.Sum(n => n.Votes);
        return fresh.TrueForAll(r => r.RevisionNumber == status.Cluster.Revision && r.Membership.VotesTotal > configured)
            ? Of("bad", "no-quorum", [("reason", "voters-removed"), .. votes])
            : Of("bad", "no-quorum", votes);
    }

    /// <summary>What does not run though it should, and who lost the others.</summary>
    private static Verdict? Outages(ClusterStatus status, List<NodeReport> fresh)
    {
        var unanswered = fresh.ConvertAll(Unanswered);
        if (status.Topology.VirtualServices.FirstOrDefault(s => fresh.Index().Any(r => unanswered[r.Index].Contains(s.Name) && IsLeftWith(r.Item, s))) is { } dead)
            return Of("bad", "service-dead", ("service", dead.Name));

        var failed = fresh.SelectMany(r => r.Groups.Where(g => g.State is GroupState.Failed or GroupState.Blocked).Select(g => (g.Group, r.Node))).ToList();
        if (failed.Count > 0)
            return Of("bad", "degraded", ("reason", "group-failed"), ("what", failed[0].Group), ("nodes", failed[0].Node));

        // Only the coordinator's plan tells a group that cannot run from one that is about to.
        var waiting = fresh.SelectMany(r => r.Placement).FirstOrDefault(p => p is { Target: null, WaitingFor: "no-candidate" or "cleanup" or "fencing" });
        if (waiting is not null && status.Topology.Groups.Any(g => g.Name == waiting.Group && !g.Disabled))
            return Of("bad", "degraded", ("reason", "group-nowhere"), ("what", waiting.Group));

        var cut = fresh.Where(r => !r.Membership.Quorate && !Coordination.HasWithdrawn(r)).Select(r => r.Node).ToList();
        return cut.Count > 0 ? Of("bad", "split", ("nodes", string.Join(", ", cut))) : null;
    }

    /// <summary>Services of which every check of this node fails. A large director has ten thousand: they are walked through once.</summary>
    private static HashSet<string> Unanswered(NodeReport report)
    {
        var down = report.Checks.Where(c => c.State == CheckState.Down).Select(c => c.Service).ToHashSet(StringComparer.Ordinal);
        down.ExceptWith(report.Checks.Where(c => c.State != CheckState.Down).Select(c => c.Service));
        return down;
    }

    /// <summary>The node answers for the service's address, and has no fallback for it.</summary>
    private static bool IsLeftWith(NodeReport report, VirtualService service) =>
        report.Addresses.Any(a => a.Address == service.Address && a is { Set: true, GateOpen: true })
        && !report.Table.Services.Any(s => s.Name == service.Name && s.Destinations.Any(d => d.Fallback));

    private static Verdict? Membership(ClusterStatus status, List<NodeReport> fresh)
    {
        var members = QuorateMembers(fresh);
        var lost = status.Nodes.Where(n => !members.Contains(n.Name) && !HasNoAgent(n)).Select(n => n.Name).ToList();
        var quorum = fresh.First(r => r.Membership.Quorate).Membership;
        foreach (var (address, group) in Addresses(status.Topology))
        {
            var owner = Owners(fresh, address).First();
            if (Preferred(status.Topology, group) is { } preferred && preferred != owner
                && !status.Nodes.Any(n => n.Name == preferred && HasNoAgent(n)))
                return Of("warn", "on-standby", [("address", address), ("node", owner), ("preferred", preferred), .. Votes(quorum)]);
        }

        return lost.Count > 0 ? Of("warn", "node-lost", [("nodes", string.Join(", ", lost)), .. Votes(quorum)]) : null;
    }

    private static Verdict? Shortcomings(ClusterStatus status, List<NodeReport> fresh, DateTimeOffset now)
    {
        var away = status.Nodes.Where(n => !Freshness.IsFresh(n, now) && !HasNoAgent(n)).Select(n => n.Name).ToList();
        if (away.Count > 0)
            return Of("warn", "degraded", ("reason", "agent-away"), ("nodes", string.Join(", ", away)));

        var drifted = fresh.Where(r => r.Table.Drift.Count > 0).Select(r => r.Node).ToList();
        if (drifted.Count > 0)
            return Of("warn", "table-drift", ("nodes", string.Join(", ", drifted)));

        var down = fresh.SelectMany(r => r.Checks.Where(c => c.State == CheckState.Down).Select(c => c.RealServer)).Distinct(StringComparer.Ordinal).ToList();
        if (down.Count > 0)
            return Of("warn", "degraded", ("reason", "server-down"), ("what", string.Join(", ", down.Count <= MostNamed ? down : [.. down.Take(MostNamed), "+" + Number(down.Count - MostNamed)])));

        if (status.Operations.Any(o => o is { Kind: OperationKind.Apply, State: OperationState.Running }))
            return null; // each node takes the new revision when its turn comes
        var behind = fresh.Where(r => r.RevisionNumber != status.Cluster.Revision).Select(r => r.Node).ToList();
        return behind.Count > 0
            ? Of("warn", "degraded", ("reason", "behind"), ("nodes", string.Join(", ", behind)), ("what", Number(status.Cluster.Revision)))
            : null;
    }

    private static Verdict? MissingAgents(ClusterStatus status) =>
        status.Nodes.Where(HasNoAgent).Select(n => n.Name).ToList() is [_, ..] nodes
            ? Of("warn", "no-agent", ("nodes", string.Join(", ", nodes)))
            : null;

    private static bool HasNoAgent(NodeStatus node) => node is { Enrolled: false, Report: null };

    private static Verdict Healthy(ClusterStatus status, List<NodeReport> fresh)
    {
        var quorum = fresh.First(r => r.Membership.Quorate).Membership;
        var held = Addresses(status.Topology).Select(a => (a.Address, Node: Owners(fresh, a.Address).First())).ToList();
        return held.Count == 0
            ? Of("good", "healthy-bare", [.. Votes(quorum)])
            : Of("good", "healthy", [("address", string.Join(", ", held.Select(h => h.Address))), ("node", string.Join(", ", held.Select(h => h.Node).Distinct(StringComparer.Ordinal))), .. Votes(quorum)]);
    }

    private static List<NodeReport> Fresh(ClusterStatus status, DateTimeOffset now) =>
        [.. status.Nodes.Where(n => Freshness.IsFresh(n, now)).Select(n => n.Report!)];

    private static HashSet<string> QuorateMembers(IEnumerable<NodeReport> fresh) =>
        fresh.Where(r => r.Membership.Quorate).SelectMany(r => r.Membership.Partition).ToHashSet(StringComparer.Ordinal);

    private static IEnumerable<string> Owners(IEnumerable<NodeReport> fresh, string address) =>
        fresh.Where(r => r.Addresses.Any(a => a.Address == address && a is { Set: true, GateOpen: true })).Select(r => r.Node);

    private static (string, string)[] Votes(MembershipReport quorum) =>
        [("votes", Number(quorum.Votes)), ("total", Number(quorum.VotesTotal)), ("needed", Number(quorum.VotesNeeded))];

    private static string Number(long value) => value.ToString(CultureInfo.InvariantCulture);

    private static Verdict Of(string grade, string word, params (string Name, string Value)[] data) =>
        new(grade, word, data.ToDictionary(d => d.Name, d => d.Value, StringComparer.Ordinal));
}
