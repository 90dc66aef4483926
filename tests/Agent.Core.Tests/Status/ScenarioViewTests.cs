using ClusterPortal.Agent.Core.Tests.Scenarios;
using ClusterPortal.Agent.Simulation;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Agent.Core.Tests.Status;

/// <summary>
/// Plays every scenario, looks at it once a second as a portal would, and compares the view with the hosts. Healthy means that everything
/// wanted is served, once; every outage has a problem that names its cause; no problem outlives its cause.
/// </summary>
[Trait("Suite", "extended")]
public sealed class ScenarioViewTests
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    public static TheoryData<string> WithPortal() => [.. ScenarioTests.WithPortal().Select(story => story.Name)];

    [Theory]
    [MemberData(nameof(WithPortal))]
    public void The_view_agrees_with_the_hosts(string file)
    {
        var player = new Player(ScenarioTests.Text(file));
        var (cluster, portal) = (player.Cluster, new SimulatedPortal(player.Cluster));
        var since = new Dictionary<string, TimeSpan>(StringComparer.Ordinal);
        var looks = 0;
        cluster.Scheduler.After(Interval, Look);
        foreach (var action in player.Actions)
            player.Do(action);
        cluster.Run(Grace(cluster, "") + (2 * Interval));
        Assert.True(looks > 0);

        void Look()
        {
            var view = portal.Look();
            AssertWellFormed(view.Problems);
            since = new HostTruth(cluster, view).Differences().Distinct(StringComparer.Ordinal)
                .ToDictionary(found => found, found => since.GetValueOrDefault(found, cluster.Elapsed), StringComparer.Ordinal);
            if (since.Keys.FirstOrDefault(found => cluster.Elapsed - since[found] >= Grace(cluster, found)) is { } wrong)
                Assert.Fail($"At {cluster.Elapsed}: {wrong}\n{string.Join('\n', view.Problems.Select(p => $"{p.Key}: {p.Message}"))}");
            looks++;
            cluster.Scheduler.After(Interval, Look);
        }
    }

    /// <summary>How long the nodes themselves may need to notice a change.</summary>
    private static TimeSpan Grace(Cluster cluster, string difference) => difference switch
    {
        HostTruth.FalseSplitBrain => TimeSpan.Zero,
        HostTruth.RunsTwice => TimeSpan.FromSeconds(12), // a standby probes for copies every ten seconds
        _ => TimeSpan.FromMilliseconds(cluster.Revisions.Max(revision => revision.Timing.DeadtimeMs) + 2_000)
            + cluster.Machines.Max(machine => machine.Lifetime),
    };

    private static void AssertWellFormed(IReadOnlyList<ClusterProblem> problems)
    {
        var earlier = new HashSet<string>(StringComparer.Ordinal);
        foreach (var problem in problems)
        {
            Assert.True(earlier.IsSupersetOf(problem.Causes), $"{problem.Key} comes before its cause");
            Assert.True(earlier.Add(problem.Key), $"{problem.Key} is listed twice");
            Assert.NotEmpty(problem.Remedy.Message);
        }
    }
}
