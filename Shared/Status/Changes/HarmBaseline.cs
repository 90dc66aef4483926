using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Status.Changes;

/// <summary>What is expected of a revision, and what was wrong already.</summary>
public record HarmBaseline
{
    public required long Revision { get; init; }

    /// <value>Nodes that reported, and the peers that each heard.</value>
    public required IReadOnlyDictionary<string, IReadOnlyList<string>> Peers { get; init; }

    /// <value>Nodes that had quorum.</value>
    public required IReadOnlyList<string> Quorate { get; init; }

    /// <value>The groups that the revision wants served, except those that were down already.</value>
    public required IReadOnlyList<string> Running { get; init; }

    /// <value>The virtual services that the revision wants served, except those that were down already.</value>
    public required IReadOnlyList<string> Served { get; init; }

    /// <value>The groups that ran, by their old names. They must run on until the last node has the revision.</value>
    public IReadOnlyList<string> Ran { get; init; } = [];

    /// <value>The keys of the harmful problems, and of <see cref="Fault"/>.</value>
    public IReadOnlyList<string> Known { get; init; } = [];

    /// <value>What a failover relied on, as keys of <see cref="Fault"/>: each group's standbys, and each node's fence devices.</value>
    public IReadOnlyList<string> Reserves { get; init; } = [];

    /// <value>The virtual services that no node has checked before, so a standby's failing checks may be an old fault.</value>
    public IReadOnlyList<string> NewServices { get; init; } = [];

    public IReadOnlyList<ExpectedAnswer> Answers { get; init; } = [];

    public DateTimeOffset StartedAt { get; init; }

    /// <value>What clients had and are to keep. A staged rollout leaves it empty, because it requires all that is declared.</value>
    internal ServedParts Kept { get; init; } = new();

    /// <summary>Something is not served, or not safe.</summary>
    public static bool IsHarm(ClusterProblem problem) =>
        problem.Severity == ProblemSeverity.Critical || problem.Code is ProblemCode.GroupIncomplete
        || (problem.Code is ProblemCode.FenceDeviceDown && !problem.Data.ContainsKey(Diagnosis.FenceRules.Target))
        || problem is { Severity: ProblemSeverity.Warning, Code: ProblemCode.GroupDown or ProblemCode.AddressNowhere };

    /// <summary>The key of a fault on one node.</summary>
    /// <param name="kind">failed or unfit for a group, dead for a virtual service, or the code of a warning.</param>
    public static string Fault(string kind, string node, string subject = "") => $"{kind} {node} {subject}";

    /// <summary>For a change that all nodes get at once, and whose plan an operator has accepted.</summary>
    public static HarmBaseline OfPlan(ClusterView before, ClusterTopology after, TopologyPlan plan, long revision)
    {
        var stops = plan.Impacts.Where(impact => impact.Effect == ImpactEffect.Stop).ToList();
        return new()
        {
            Revision = revision,
            StartedAt = before.Status.At,
            Peers = new Dictionary<string, IReadOnlyList<string>>(StringComparer.Ordinal),
            Quorate = [],
            Running = [.. after.Groups.Select(group => group.Name)],
            Served = [.. after.VirtualServices.Select(service => service.Name)],
            Known = [.. before.Problems.Where(ClientOutcome.IsOutage).Select(p => ClusterProblem.KeyOf(p.Code, p.Subject, p.Item))],
            Reserves = [.. ReservesOf(before)],
            Kept = ServedParts.Of(before, plan),
            Answers = [.. ExpectedAnswer.Of(before, after).Where(answer => !stops.Exists(stop => Ends(stop, answer)))],
        };
    }

    protected static IEnumerable<string> ReservesOf(ClusterView view) =>
        view.Groups.SelectMany(group => (group.Plan?.Candidates ?? []).Where(c => c.Verdict != "ruled-out")
            .Select(c => Fault("standby", c.Node, group.Name)))
        .Concat(view.Reports.SelectMany(r => r.FenceDevices.Where(test => test.Ok).Select(test => Fault("fence", r.Node, test.Device))));

    /// <summary>A stop that the plan announces may be that of the program behind a VIP.</summary>
    private static bool Ends(Impact stop, ExpectedAnswer answer) => stop.Subject == answer.Address || stop.Subject == answer.Service
        || (stop.Kind == ImpactKind.Resource && stop.Group == answer.Group);
}
