using ClusterPortal.Agent.Simulation.Oracle;

namespace ClusterPortal.Agent.Core.Tests.Simulation;

/// <summary>A sample of what <c>./portal soak pacemaker</c> compares.</summary>
public sealed class PacemakerOracleTests
{
    [Fact]
    public void Imported_clusters_behave_as_under_Pacemaker_or_the_report_warns()
    {
        Assert.True(OracleRun.IsAvailable, "crm_simulate is missing: install pacemaker-cli-utils, as ./portal test does.");
        var runs = Enumerable.Range(1, 24).Select(seed => OracleRun.Of((ulong)seed)).ToList();
        Assert.All(runs, run =>
            Assert.True(run.Unexplained.Count == 0, $"Seed {run.Seed}:\n{run.Crm}{string.Join('\n', run.Unexplained)}"));
        // A report that warned about everything would pass as well.
        Assert.InRange(runs.Count(run => !run.Warned), 6, runs.Count);
    }
}
