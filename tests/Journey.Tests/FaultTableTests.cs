using Xunit.Abstractions;

namespace ClusterPortal.Journey.Tests;

/// <summary>A sample of the fault table in <c>build/faults</c>. Its judge measures time, so no guide installs packages beside it.</summary>
[Collection(nameof(FaultTableTests))]
[CollectionDefinition(nameof(FaultTableTests), DisableParallelization = true)]
[Trait("Suite", "extended")]
public sealed class FaultTableTests(ITestOutputHelper output)
{
    /// <summary>Add a cell only when it has ended as marked three times in a row. Each further set-up costs minutes to install.</summary>
    private const string SteadyCells = "^pair/(power-loss|killed|reboot)/active$";

    [Fact]
    public void A_sample_of_the_cells_ends_as_marked()
    {
        var seed = Environment.GetEnvironmentVariable("PORTAL_SEED") ?? "1";
        var results = Directory.CreateTempSubdirectory("faults-").FullName;

        using var run = new Terminal(
            Repository.PathOf("build/faults/run"), SteadyCells, "--sample", "3", "--seed", seed, "--results", results);

        Assert.True(run.WaitForExit() == 0, run.Screen);
        Assert.Contains("3 cells ended as marked", run.Screen, StringComparison.Ordinal);
        output.WriteLine(run.Screen);
        Directory.Delete(results, recursive: true);
    }
}
