using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Remedies;
using ClusterPortal.Shared.Status.Diagnosis;

namespace ClusterPortal.Agent.Operations.Readiness;

/// <summary>Says what a failure would do.</summary>
internal static class ReadinessRisks
{
    private const int MostNamed = 8;

    public static ReadinessRisk Of(
        string failure, string name, string effect, IReadOnlyList<string> groups, (string Reason, Sentence Remedy) why)
    {
        var message = (failure, effect) switch
        {
            (ReadinessRisk.Node, ReadinessRisk.Outage) => Sentence.Text($"If node {name} fails, {Names(groups)} would run nowhere."),
            (ReadinessRisk.Node, _) => Sentence.Text($"If node {name} fails, {Names(groups)} would run on several nodes (split-brain)."),
            (_, ReadinessRisk.Outage) => Sentence.Text($"If heartbeat path {name} fails, {Names(groups)} would run nowhere."),
            _ => Sentence.Text($"If heartbeat path {name} fails, {Names(groups)} would run on several nodes (split-brain)."),
        };
        return new(failure, name, effect, groups, why.Reason, message, Sentence.Text(why.Remedy));
    }

    public static ReadinessRisk OfLastServer(string node, IReadOnlyList<string> services) => new(
        ReadinessRisk.Node, node, ReadinessRisk.NoRealServer, services, RiskReason.LastRealServer,
        Sentence.Text($"If node {node} fails, {Names(services)} would have no real server."),
        Sentence.Text(RiskRemedies.LastRealServer));

    public static ReadinessRisk OfLastStandby(string node, IReadOnlyList<string> groups) => new(
        ReadinessRisk.Node, node, ReadinessRisk.Outage, groups, RiskReason.LastStandby,
        Sentence.Text($"If node {node} fails, {Names(groups)} would have too few replicating standbys to confirm a commit."),
        Sentence.Text(RiskRemedies.LastStandby));

    public static ReadinessRisk OfRouter(string router, IReadOnlyList<string> groups) => new(
        ReadinessRisk.Router, router, ReadinessRisk.Outage, groups, RiskReason.SingleRouter,
        Sentence.Text($"If router {router} fails, no node could announce {Names(groups)}."),
        Sentence.Text(RiskRemedies.SingleRouter));

    public static ReadinessRisk OfDelivery(string node, IReadOnlyList<string> groups, string successor) => new(
        ReadinessRisk.Node, node, ReadinessRisk.Outage, groups, RiskReason.DeliveryFailed,
        Sentence.Text($"If node {node} fails, {Names(groups)} would run on {successor}, which its traffic cannot reach."),
        Sentence.Text(RiskRemedies.DeliveryFailed(successor)));

    public static ReadinessRisk OfStandbyPort(string node, PortTest test) => new(
        ReadinessRisk.Node, node, ReadinessRisk.Outage, [test.Group], RiskReason.DeliveryFailed,
        Sentence.Text(
            $"If node {node} fails, {test.Group} would run on {test.Node}, whose port {Finding.Number(test.Port)} fails its test."),
        Sentence.Text(StandbyRules.RemedyOf(test)));

    public static ReadinessRisk OfLongLease(string node, IReadOnlyList<string> groups) => new(
        ReadinessRisk.Node, node, ReadinessRisk.Outage, groups, RiskReason.LongLease,
        Sentence.Text($"If node {node} fails, {Names(groups)} would be down until a lease from a longer deadtime has expired."),
        Sentence.Text(RiskRemedies.LongLease));

    /// <summary>A pin ends with the loss of its node, but it overrides the weights of conditions.</summary>
    public static ReadinessRisk OfPin(string group, string node, string condition) => new(
        ReadinessRisk.Condition, condition, ReadinessRisk.Outage, [group], RiskReason.Pinned,
        Sentence.Text($"If condition {condition} fails on {node}, {group} would stay there, because a move has pinned it."),
        Sentence.Text(RiskRemedies.Pinned));

    private static string Names(IReadOnlyList<string> names) =>
        string.Join(", ", names.Take(MostNamed)) + (names.Count > MostNamed ? ", …" : "");
}
