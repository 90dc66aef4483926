using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using static ClusterPortal.Shared.Status.Diagnosis.Finding;

namespace ClusterPortal.Shared.Status;

/// <summary>Weighs what the nodes have seen of one VIP or virtual service.</summary>
/// <param name="seen">Each node's results for the VIP, also those of its services' checks.</param>
/// <param name="holders">The nodes that answer for the VIP.</param>
internal sealed class Testimony(ClusterView view, IReadOnlyList<Sighting> seen, IReadOnlyList<string> holders)
{
    /// <summary>A passing check shows that clients are served, even if the owner has stopped answering ping.</summary>
    public ServedStatus OfVip(string group)
    {
        var checks = seen.Where(s => s.Result is { Test: ClientTest.Check, State: ObservationState.Answered }).ToList();
        var own = seen.Where(s => s.Result.Service is null && (s.Result.Test != ClientTest.Echo || checks.Count == 0)).ToList();
        if (own.Select(s => (ClientTest?)s.Result.Test).Max() is not ClientTest.Check)
            own.AddRange(checks);
        return Weigh(group, own);
    }

    /// <summary>ARP and ping can show that a service is down, but only its own check that it is up.</summary>
    public ServedStatus OfService(VirtualService service, ServedStatus vip)
    {
        var results = seen.Where(s => s.Result.Service == service.Name).ToList();
        var own = Weigh(vip.Group, results);
        return own.State == ServedState.Unverified && IsUnreachable() ? vip
            : service.ClientCheck is null && results.Count == 0
                ? Unverified(vip.Group, $"Only its VIP is tested. Set clientCheck to test the service.")
            : own;

        bool IsUnreachable() => vip.State == ServedState.NotServed
            && seen.Any(s => s.Result is { Test: not ClientTest.Check, State: ObservationState.Failed }
                && vip.FailsFor.Contains(s.Node, StringComparer.Ordinal));
    }

    public static ServedStatus Unverified(string group, Sentence why) =>
        new() { Group = group, State = ServedState.Unverified, Message = Sentence.Text(why) };

    private ServedStatus Weigh(string group, List<Sighting> results)
    {
        if (results.Count == 0)
            return Unverified(group, $"No node has reported a test. Agents before 0.4.0 run none.");
        var failed = results.FindAll(s => s.Result.State == ObservationState.Failed && HasLink(s) && HasWorked(s, results));
        var strongest = results.Max(s => s.Result.Test);
        var answered = results.FindAll(s => s.Result.Test == strongest && s.Result.State == ObservationState.Answered
            && !failed.Exists(other => other.Node == s.Node));
        if (answered.Count + failed.Count == 0)
            return Unverified(group, Doubt(results.FindAll(s => s.Result.Test == strongest)));
        var (passing, failing) = (Nodes(answered), Nodes(failed));
        if (answered.Count == 0 && IsOnlyPingLost(failed))
        {
            return Unverified(group, $"It no longer answers ping from {Some(failing)}, but still ARP or neighbour discovery.") with
            {
                FailsFor = failing,
                Since = failed.Min(s => view.OnPortalClock(s.Report, s.Result.Since)),
            };
        }

        var lossy = Nodes(answered.FindAll(s => s.Result.Lossy));

        // A probe stands where the clients are, so the nodes' answers do not make up for those that it misses.
        var isServed = failed.Exists(IsProbe) ? answered.Exists(IsProbe) : answered.Count > 0;
        var deciding = isServed ? answered : failed;
        var detail = Sentence.Reported(failed.MinBy(s => s.Result.Test)?.Result.Detail);
        return new()
        {
            Group = group,
            State = isServed ? ServedState.Served : ServedState.NotServed,
            Evidence = !isServed ? null : strongest == ClientTest.Check ? ServedEvidence.Check
                : strongest == ClientTest.Echo ? ServedEvidence.Ping : ServedEvidence.Neighbour,
            AnsweredFor = passing,
            FailsFor = failing,
            LossyFor = lossy,
            At = deciding.Max(s => view.OnPortalClock(s.Report, s.Result.AnsweredAt ?? s.Report.At)),
            Since = deciding.Min(s => view.OnPortalClock(s.Report, s.Result.Since)),
            Message = Sentence.Text(answered.Count == 0 ? (Sentence)$"It no longer answers {Some(failing)}: {detail}."
                : failed.Count > 0 ? (Sentence)$"It answers {Some(passing)}, but no longer {Some(failing)}: {detail}."
                : lossy.Count > 0 ? (Sentence)$"It answers {Some(lossy)} only intermittently."
                : strongest == ClientTest.Check ? (Sentence)$"Its client check passes on {Some(passing)}."
                : strongest == ClientTest.Echo ? (Sentence)$"It answers ping from {Some(passing)}."
                : $"It answers ARP or neighbour discovery from {Some(passing)}."),
        };
    }

    /// <summary>Many firewalls drop ping and admit the clients. Only a client check can tell that from an outage.</summary>
    private bool IsOnlyPingLost(List<Sighting> failed) => failed.TrueForAll(s => s.Result.Test == ClientTest.Echo)
        && seen.Any(s => s.Result is { Test: ClientTest.Neighbour, State: ObservationState.Answered });

    private bool IsProbe(Sighting sighting) => !view.IsReporting(sighting.Node);

    private static List<string> Nodes(List<Sighting> results) => [.. results.Select(s => s.Node).Distinct(StringComparer.Ordinal)];

    /// <summary>
    /// A node that receives nothing may have a dead switch port itself. But if the owner receives nothing either, no client reaches it.
    /// </summary>
    private bool HasLink(Sighting failure) => !failure.Result.LinkSilent
        || seen.Any(s => s.Result is { State: ObservationState.Local, LinkSilent: true } && holders.Contains(s.Node, StringComparer.Ordinal));

    /// <summary>
    /// After a pair's first failover the former owner tests for the first time, so it relies on what the new owner has seen. Other nodes
    /// do not: they may be behind a firewall.
    /// </summary>
    private bool HasWorked(Sighting failure, List<Sighting> results)
    {
        if (failure.Result.Worked)
            return true;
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
            _ => (Sentence)$"No node can test it through the network, because each has the VIP itself.",
        };
    }
}

/// <summary>One node's result of one test.</summary>
internal sealed class Sighting(NodeReport report, VipObservation result)
{
    public NodeReport Report => report;

    public VipObservation Result => result;

    public string Node => report.Node;
}
