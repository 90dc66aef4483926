using System.Runtime.CompilerServices;
using ClusterPortal.Agent.Simulation;

namespace ClusterPortal.Agent.Core.Tests.Simulation;

public sealed class ExemptionTests
{
    [Fact]
    public void The_manual_states_every_limit_that_the_simulator_excuses()
    {
        var limits = string.Join(' ', File.ReadLines(Path.Combine(Folder(), "../../../docs/limits.md")).Select(line => line.Trim()));

        Assert.NotEmpty(Exemptions.All);
        Assert.All(Exemptions.All, exemption => Assert.Contains(exemption.Limit, limits, StringComparison.Ordinal));
    }

    private static string Folder([CallerFilePath] string path = "") => Path.GetDirectoryName(path)!;
}
