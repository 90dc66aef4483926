using System.Runtime.CompilerServices;
using ClusterPortal.Agent.Simulation;

namespace ClusterPortal.Agent.Core.Tests.Simulation;

public sealed class ExemptionTests
{
    [Fact]
    public void The_manual_states_every_limit_that_the_simulator_excuses()
    {
        var further = Text("dev/protocol.md").Split(" ## Further limits ")[1].Split(" ## ")[0];
        var limits = Text("limits.md") + further;

        Assert.NotEmpty(Exemptions.All);
        Assert.All(Exemptions.All, exemption => Assert.Contains(exemption.Limit, limits, StringComparison.Ordinal));
    }

    private static string Text(string page) =>
        string.Join(' ', File.ReadLines(Path.Combine(Folder(), "../../../docs", page)).Select(line => line.Trim()));

    private static string Folder([CallerFilePath] string path = "") => Path.GetDirectoryName(path)!;
}
