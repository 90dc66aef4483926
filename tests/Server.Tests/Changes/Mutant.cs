using ClusterPortal.Agent.Operations.Rollouts;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Tests.Changes;

/// <summary>A fault of 0.2.0, put back by withholding from the plan or the rollout what that release did not know.</summary>
internal sealed record Mutant
{
    public static Mutant None { get; } = new();

    public static IReadOnlyDictionary<string, Mutant> All { get; } = new Dictionary<string, Mutant>(StringComparer.Ordinal)
    {
        ["owners get a revision one by one"] =
            new() { Baseline = b => b with { Staging = b.Staging with { Groups = [], Placement = false } } },
        ["only groups that ran under the same name are judged"] =
            new() { Baseline = b => b with { Running = [.. b.Running.Intersect(b.Ran, StringComparer.Ordinal)] } },
        ["the watch ends before the first monitor"] =
            new() { Baseline = b => b with { Staging = b.Staging with { FirstMonitors = default } } },
        ["a plan ignores the actions that were admitted before it"] = new() { Status = status => status with { Operations = [] } },
        ["starts take no time in a plan"] = new() { Status = WithoutDurations },
    };

    public Func<StagedBaseline, StagedBaseline> Baseline { get; init; } = baseline => baseline;

    public Func<ClusterStatus, ClusterStatus> Status { get; init; } = status => status;

    private static ClusterStatus WithoutDurations(ClusterStatus status) => status.Nodes.Where(node => node.Report is not null)
        .Aggregate(status, (changed, node) => changed.With(node.Name, report => report with
        {
            ResourceTimes = [.. status.Topology.Groups.SelectMany(g => g.Resources.Select(r => new ResourceTime(r.Name, g.Name, 0, 0)))],
        }));
}
