using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;
using static ClusterPortal.Shared.Status.Diagnosis.Finding;

namespace ClusterPortal.Shared.Status;

/// <summary>Weighs what the nodes have seen of one VIP or virtual service.</summary>
/// <param name="seen">Each node's results for the VIP, also those of its services' checks.</param>
/// <param name="holders">The nodes that answer for the VIP.</param>
internal sealed class Testimony(ClusterView view, IReadOnlyList<Sighting> seen, IReadOnlyList<string> holders, OwnerTraffic clients)
{
    /// <summary>A test that waits later than this does so for another reason, such as a stop and start.</summary>
    private static readonly TimeSpan AfterYield = TimeSpan.FromSeconds(30);

    /// <summary>A passing check outweighs lost ping. A default check that has never passed may have guessed the wrong port.</summary>
    public ServedStatus OfVip(Group group, string address)
    {
        var checks = seen.Where(s => s.Result is { Test: ClientTest.Check, State: ObservationState.Answered }).ToList();
        var own = seen.Where(s => s.Result.Service is null && (s.Result.Test != ClientTest.Echo || checks.Count == 0)).ToList();
        var rejected = own.FindAll(s => IsClosedPort(s.Result, group));
        if (group.ClientCheck is null
            && !own.Exists(s => s.Result is { Test: ClientTest.Check } and ({ Worked: true } or { State: ObservationState.Pending })))
            own.RemoveAll(s => s.Result is { Test: ClientTest.Check, State: not ObservationState.Answered });
        var port = group.ClientCheck is null ? null : own.Max(s => s.Result.Port);
        if (own.Select(s => (ClientTest?)s.Result.Test).Max() is not ClientTest.Check)
            own.AddRange(checks);
        var tested = Weigh(group.Name, own, group.ClientCheck);
        if (rejected.Count > 0 && checks.Count == 0 && tested.FailsFor.Count == 0)
            tested = ClosedPort(group.Name, rejected);
        return clients.CorrectVip(tested, port, view.Status.Topology.VirtualServices.Where(IsAtThisVip));

        bool IsAtThisVip(VirtualService service) => service.Address is { } its && ClientCheck.IsSame(its, address);
    }

    /// <summary>ARP and ping can show that a service is down, but only its own check or its clients that it is up.</summary>
    public ServedStatus OfService(VirtualService service, ServedStatus vip)
    {
        var results = seen.Where(s => s.Result.Service == service.Name).ToList();
        var own = service.ClientCheck is null && results.Count == 0
            ? Unverified(vip.Group, $"Only its VIP is tested. Set clientCheck to test the service.")
            : Weigh(vip.Group, results, service.ClientCheck);
        return own.State == ServedState.Unverified && IsUnreachable() ? vip : clients.CorrectService(own, service);

        bool IsUnreachable() => vip.State == ServedState.NotServed
            && seen.Any(s => s.Result is { Test: not ClientTest.Check, State: ObservationState.Failed }
                && vip.FailsFor.Contains(s.Node, StringComparer.Ordinal));
    }

    public static ServedStatus Unverified(string group, Sentence why) =>
        new() { Group = group, State = ServedState.Unverified, Message = Sentence.Text(why) };

    /// <param name="declared">Null: any check among the results is a default one.</param>
    private ServedStatus Weigh(string group, List<Sighting> results, HealthCheck? declared)
    {
        if (results.Count == 0)
            return Unverified(group, $"No node has reported a test yet.");
        var failures = results.FindAll(s => s.Result.State == ObservationState.Failed && HasLink(s));
        var lost = failures.FindAll(s => HasWorked(s, results));
        var errors = failures.FindAll(s => declared is not null && holders.Count > 0 && IsError(s.Result, results));
        var strongest = results.Max(s => s.Result.Test);
        var answered = results.FindAll(s => s.Result.Test == strongest && s.Result.State == ObservationState.Answered
            && !lost.Exists(other => other.Node == s.Node));

        // A probe stands where the clients are, so the nodes' answers do not make up for those that it misses.
        if (lost.Exists(IsProbe) ? answered.Exists(IsProbe) : answered.Count > 0)
            return Served(group, answered, [.. lost.Union(errors)], declared);
        if (lost.Count > 0 && (answered.Count > 0 || !IsOnlyPingLost(lost)))
            return NotServed(group, answered, lost, declared);
        if (results.Find(s => s.Result.Test == strongest && IsUnansweredSinceYield(s)) is { } former)
        {
            var message = (Sentence)$"{former.Node} has yielded it, and no test has been answered since.";
            return Decided(group, ServedState.NotServed, [former], message) with { FailsFor = [former.Node] };
        }

        if (errors.Count > 0)
            return Suspect(group, errors, $"Its client check fails on {Some(Nodes(errors))}: {DetailOf(errors)}.");
        return lost.Count > 0
            ? Suspect(group, lost, $"It no longer answers ping from {Some(Nodes(lost))}, but still ARP or neighbour discovery.") with
            {
                Fault = ServedFault.NoPing,
            }
            : Unverified(group, Doubt(results.FindAll(s => s.Result.Test == strongest)));
    }

    private ServedStatus Served(string group, List<Sighting> answered, List<Sighting> failed, HealthCheck? declared)
    {
        var (passing, lossy) = (Some(Nodes(answered)), Nodes(answered.FindAll(s => s.Result.Lossy)));
        var evidence = answered.Max(s => Shown(s.Result, declared));
        var message = evidence switch
        {
            _ when failed.Count > 0 => (Sentence)$"It answers {passing}, but no longer {Some(Nodes(failed))}: {DetailOf(failed)}.",
            _ when answered.Find(s => s.Result is { Lossy: true, Detail: not null }) is { } probe =>
                (Sentence)$"It answers {probe.Node} only intermittently: {DetailOf([probe])}.",
            _ when lossy.Count > 0 => (Sentence)$"It answers {Some(lossy)} only intermittently.",
            ServedEvidence.Check => (Sentence)$"Its client check passes on {passing}.",
            ServedEvidence.HealthPath => (Sentence)$"Its health path answers {passing}.",
            ServedEvidence.Port when answered.Max(s => s.Result.Port) is { } port =>
                (Sentence)$"Its port {Number(port)} accepts connections from {passing}.",
            ServedEvidence.Port => (Sentence)$"Its client check passes on {passing}.",
            ServedEvidence.Ping => (Sentence)$"It answers ping from {passing}.",
            _ => (Sentence)$"It answers ARP or neighbour discovery from {passing}.",
        };
        return Decided(group, ServedState.Served, answered, message) with
        {
            Evidence = evidence,
            AnsweredFor = Nodes(answered),
            FailsFor = Nodes(failed),
            LossyFor = lossy,
        };
    }

    private ServedStatus NotServed(string group, List<Sighting> answered, List<Sighting> lost, HealthCheck? declared)
    {
        var (failing, detail) = (Some(Nodes(lost)), DetailOf(lost));
        var message = answered.Count == 0 ? (Sentence)$"It no longer answers {failing}: {detail}."
            : $"It answers {Some(Nodes(answered))}, but no longer {failing}: {detail}.";
        var status = Decided(group, ServedState.NotServed, lost, message) with { AnsweredFor = Nodes(answered), FailsFor = Nodes(lost) };
        return lost.TrueForAll(s => !IsProbe(s) && clients.Contradicts(s.Result, isGuess: declared is null && s.Result.Service is null))
            ? clients.Served(status, $"Clients complete connections, but it no longer answers {failing}: {detail}.")
            : status;
    }

    private ServedStatus Suspect(string group, List<Sighting> failed, Sentence why) =>
        Decided(group, ServedState.Unverified, failed, why) with { FailsFor = Nodes(failed), At = null };

    private ServedStatus Decided(string group, ServedState state, List<Sighting> deciding, Sentence message) => new()
    {
        Group = group,
        State = state,
        At = deciding.Max(s => view.OnPortalClock(s.Report, s.Result.AnsweredAt ?? s.Report.At)),
        Since = deciding.Min(s => view.OnPortalClock(s.Report, s.Result.Since)),
        Message = Sentence.Text(message),
    };

    private static Sentence DetailOf(List<Sighting> failed) => Sentence.Reported(failed.MinBy(s => s.Result.Test)!.Result.Detail);

    private static ServedEvidence Shown(VipObservation answer, HealthCheck? declared) => answer.Shows ?? answer.Test switch
    {
        ClientTest.Neighbour => ServedEvidence.Neighbour,
        ClientTest.Echo => ServedEvidence.Ping,
        _ => declared?.Type is CheckType.Negotiate or CheckType.Command ? ServedEvidence.Check : ServedEvidence.Port,
    };

    /// <summary>
    /// The owner's firewall rejects a port that the user has named, so the test needs no history. A refusal counts only on a web port,
    /// because a health path on another port may be bound to the loopback address on purpose.
    /// </summary>
    private bool IsClosedPort(VipObservation result, Group group)
    {
        if (result is not { Test: ClientTest.Check, State: ObservationState.Failed, Port: not null } || holders.Count == 0)
            return false;
        var isNamed = group.ClientCheck is not null || DefaultClientChecks.DeclaresHealthPath(group, view.Status.Topology);
        var isRejected = result is { Rejected: true } or { Failure: TestFailure.Refused, Port: 80 or 443 };
        return isNamed && isRejected && !clients.Contradicts(result, isGuess: group.ClientCheck is null);
    }

    private ServedStatus ClosedPort(string group, List<Sighting> rejected)
    {
        var port = Number(rejected[0].Result.Port!.Value);
        var why = (Sentence)$"{Some(holders)} rejects connections from {Some(Nodes(rejected))} to its port {port}.";
        return Suspect(group, rejected, why) with { Fault = ServedFault.ClosedPort };
    }

    /// <summary>The owner itself says no, so it needs no history. A refusal is a firewall's if others get through.</summary>
    private bool IsError(VipObservation failure, List<Sighting> results) => failure.Failure == TestFailure.Error
        || (failure.Failure == TestFailure.Refused && !clients.Contradicts(failure)
            && !results.Exists(s => s.Result is { Test: ClientTest.Check, State: ObservationState.Answered }));

    /// <summary>Many firewalls drop ping and admit the clients. Only a client check can tell that from an outage.</summary>
    private bool IsOnlyPingLost(List<Sighting> failed) => failed.TrueForAll(s => s.Result.Test == ClientTest.Echo)
        && seen.Any(s => s.Result is { Test: ClientTest.Neighbour, State: ObservationState.Answered });

    private bool IsProbe(Sighting sighting) => !view.IsReporting(sighting.Node);

    private static List<string> Nodes(List<Sighting> results) => [.. results.Select(s => s.Node).Distinct(StringComparer.Ordinal)];

    /// <summary>
    /// A node that receives nothing may have a dead switch port itself. But if the owner receives nothing either, no client reaches it.
    /// </summary>
    private bool HasLink(Sighting failure) => !failure.Result.LinkSilent
        || (!seen.Any(s => s.Result is { Test: ClientTest.Neighbour, State: ObservationState.Answered }) && seen.Any(s =>
            s.Result is { State: ObservationState.Local, LinkSilent: true } && holders.Contains(s.Node, StringComparer.Ordinal)));

    /// <summary>
    /// After a pair's first failover the former owner tests for the first time, so it relies on what the new owner has seen. Other nodes
    /// do not: they may be behind a firewall.
    /// </summary>
    private bool HasWorked(Sighting failure, List<Sighting> results)
    {
        if (failure.Result.Worked)
            return true;
        if (IsOnlyPingLost([failure]))
            return false;
        var proven = results.FindAll(s => s.Result.Test == failure.Result.Test && s.Result.Worked);
        return failure.Result.OnLink && proven.Count > 0 && proven.TrueForAll(s => holders.Contains(s.Node, StringComparer.Ordinal))
            && view.Status.Topology.Nodes.Any(node => node.Name == failure.Node && node.Roles.Contains(NodeRole.Director));
    }

    private Sentence Doubt(List<Sighting> results)
    {
        var telling = results.MinBy(s => s.Result switch
        {
            { State: ObservationState.Pending } => 0,
            { State: ObservationState.Failed } => 1,
            { State: ObservationState.Unable } => 2,
            _ => 3,
        })!;
        var (node, detail) = (telling.Node, Sentence.Reported(telling.Result.Detail));
        return telling.Result.State switch
        {
            ObservationState.Pending => $"{node} is waiting for an answer.",
            ObservationState.Failed when !HasLink(telling) => $"{node} receives nothing on its own link, so its test proves nothing.",
            ObservationState.Failed => $"The test has never succeeded on {node}, perhaps because of a firewall: {detail}.",
            ObservationState.Unable => $"{node} cannot test it: {detail}.",
            _ when results.Find(IsFormerOwner) is { } former => $"{former.Node} has not tested it since it held the VIP.",
            _ => WhyNoObserver(results),
        };
    }

    /// <param name="local">The results of the nodes that have the VIP themselves.</param>
    private Sentence WhyNoObserver(List<Sighting> local)
    {
        var others = view.Status.Topology.Nodes.Select(node => node.Name).Except(Nodes(local), StringComparer.Ordinal).ToList();
        if (others.Count == 0)
            return $"No node can test it through the network, because each has the VIP itself.";
        var absent = others.FindAll(node => !view.IsReporting(node));
        if (absent.Count > 0)
            return $"Only a node without the VIP can test it, and there is no report from {Some(absent)}.";
        return $"Only a node without the VIP can test it, and none has reported a test yet.";
    }

    /// <summary>Observer and owner of a pair swap roles in a yield, which does not show that the outage is over.</summary>
    private bool IsUnansweredSinceYield(Sighting test) =>
        test.Result is { State: ObservationState.Pending or ObservationState.Local, Since: null } && IsFormerOwner(test)
        && test.Report.Conditions.Any(mark =>
            mark.Kind == ConditionReport.ServedKind && mark.Group == test.Result.Group && test.Report.At - mark.Since < AfterYield);

    /// <summary>Its result is from before a move. Only a real server keeps a VIP that it does not hold.</summary>
    private bool IsFormerOwner(Sighting local) => !holders.Contains(local.Node, StringComparer.Ordinal)
        && view.Status.Topology.Nodes.Any(node => node.Name == local.Node && node.Roles.Contains(NodeRole.Director)
            && !node.Roles.Contains(NodeRole.RealServer));
}

/// <summary>One node's result of one test.</summary>
internal sealed class Sighting(NodeReport report, VipObservation result)
{
    public NodeReport Report => report;

    public VipObservation Result => result;

    public string Node => report.Node;
}
