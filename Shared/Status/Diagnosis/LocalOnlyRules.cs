using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Remedies;
using ClusterPortal.Shared.Topology;
using static ClusterPortal.Shared.Status.Diagnosis.Finding;

namespace ClusterPortal.Shared.Status.Diagnosis;

/// <summary>
/// A server that passes its condition on the owner, but has never answered the check at the VIP: it listens only on the loopback
/// address, replies from another address, or is behind a firewall. That firewall may admit the clients, so this is only a warning.
/// It leaves <see cref="ClusterView.Served"/> alone, because moves and rollbacks follow that, and changes only what is shown.
/// </summary>
internal static class LocalOnlyRules
{
    public const string Reason = "only-local";

    public static IEnumerable<Finding> Of(ClusterView view)
    {
        var failures = view.Deciding.SelectMany(report => report.Observations ?? [], (report, seen) => new Sighting(report, seen))
            .Where(one => IsGroupCheck(one.Result) && one.Result is { State: ObservationState.Failed, LinkSilent: false })
            .ToLookup(one => one.Result.Group, StringComparer.Ordinal);
        if (failures.Count == 0)
            return [];
        var checks = DefaultClientChecks.Add(view.Status.Topology).Groups.ToLookup(g => g.Name, g => g.ClientCheck, StringComparer.Ordinal);
        return view.Groups.Where(group => group.IsWanted && failures.Contains(group.Name))
            .Select(group => Of(view, group, checks[group.Name].First(), failures[group.Name])).OfType<Finding>();
    }

    /// <summary>The results of the tests, in which a VIP with this warning is unverified although it answers ping.</summary>
    public static IReadOnlyList<ServedStatus> Qualify(ClusterView view)
    {
        var warnings = view.Problems.Where(IsThisWarning).ToList();
        return warnings.Count == 0 ? view.Served.All : [.. view.Served.All.Select(tested => Qualify(tested, warnings))];
    }

    private static bool IsThisWarning(ClusterProblem problem) =>
        problem.Code == ProblemCode.PartlyServed && problem.Data.GetValueOrDefault("reason") == Reason;

    private static ServedStatus Qualify(ServedStatus tested, List<ClusterProblem> warnings)
    {
        if (tested is not { State: ServedState.Served, Service: null })
            return tested;
        if (warnings.Find(one => one.Data["address"] == tested.Address) is not { } warning)
            return tested;
        Sentence why = $"{Sentence.Reported(tested.Message)} But the check of its service has never passed on {Some(warning.Nodes)}.";
        return Testimony.Unverified(tested.Group, why) with { Address = tested.Address };
    }

    private static bool IsGroupCheck(VipObservation seen) => seen is { Test: ClientTest.Check, Service: null, Addresses.Count: > 0 };

    /// <param name="atVip">The group's client check, declared or derived.</param>
    private static Finding? Of(ClusterView view, GroupView group, HealthCheck? atVip, IEnumerable<Sighting> failures)
    {
        if (group.Owners is not [var owner] || PassedOn(view, group, owner, atVip) is not { } local)
            return null;
        var isReported = view.Served.All.Any(one => one.Group == group.Name && one.FailsFor.Count > 0);
        if (isReported || HasPassedAtVip(view, group, local))
            return null;
        var telling = failures.Where(one => Tells(one.Result, group, local) && !ClientsGetThrough(view, group, local, one.Result)).ToList();
        if (telling.Count == 0)
            return null;

        var vip = telling[0].Result.Addresses[0];
        List<string> observers = [.. telling.Select(one => one.Node).Distinct(StringComparer.Ordinal)];
        return new(ProblemCode.PartlyServed, ProblemSeverity.Warning, SubjectKind.Group, group.Name,
            $"{vip} may not be served. {owner} passes its condition {local.Condition.Name}, but the check of the VIP's port "
            + $"{Number(local.Port)} has never passed on {Some(observers)}: {Sentence.Reported(telling[0].Result.Detail)}.",
            ProblemRemedies.AnswerAtVip(group.Name))
        {
            Nodes = observers,
            Data = [("address", vip), ("group", group.Name), ("observers", Names(observers)), ("reason", Reason)],
        };
    }

    /// <summary>The condition that the owner passes on the port of the VIP's check; null: there is none.</summary>
    private static ConditionCheck? PassedOn(ClusterView view, GroupView group, string owner, HealthCheck? atVip)
    {
        if (atVip is not { Type: CheckType.Connect or CheckType.Negotiate })
            return null;
        var port = atVip.Port ?? CheckServices.Port(atVip.Service);
        var passing = (view.ReportOf(owner)?.Conditions ?? []).Where(one => one.Group == group.Name && one.State == ConditionState.Passing);
        return ConditionCheck.OfOwnServers(group.Declared, view.Status.Topology)
            .FirstOrDefault(check => check.Port == port && passing.Any(one => one.Name == check.Condition.Name));
    }

    /// <summary>A probe only connects where no check is declared, which says nothing about an answer over UDP.</summary>
    private static bool HasPassedAtVip(ClusterView view, GroupView group, ConditionCheck local)
    {
        var observers = group.Declared.ClientCheck is null && CheckServices.UsesUdp(local.Check) ? view.Reports : view.Observers;
        return observers.SelectMany(report => report.Observations ?? []).Any(seen => seen.Group == group.Name && IsGroupCheck(seen)
            && seen is { Worked: true } or { State: ObservationState.Answered });
    }

    /// <summary>
    /// Unless the check is declared, two failures are harmless: a health page on a port of its own, which clients do not use, and a
    /// web server that is reached, but keeps its health page to itself or expects a PROXY header.
    /// </summary>
    private static bool Tells(VipObservation failure, GroupView group, ConditionCheck local)
    {
        if (group.Declared.ClientCheck is not null || CheckServices.SpeaksOtherThanHttp(local.Check))
            return true;
        return CheckServices.IsUsualPort(local.Port) && failure.Failure.MayBeFirewall();
    }

    /// <summary>The owner sees only TCP connections, which say nothing about a service that answers over UDP.</summary>
    private static bool ClientsGetThrough(ClusterView view, GroupView group, ConditionCheck local, VipObservation failure)
    {
        if (CheckServices.UsesUdp(group.Declared.ClientCheck ?? local.Check))
            return false;
        var owner = view.ReportOf(group.Owners[0])!;
        var ports = (owner.Traffic ?? []).Where(port => ClientCheck.IsSame(port.Address, failure.Addresses[0]));
        return new OwnerTraffic(view, [.. ports.Select(port => (owner, port))])
            .Contradicts(failure, isGuess: group.Declared.ClientCheck is null);
    }
}
