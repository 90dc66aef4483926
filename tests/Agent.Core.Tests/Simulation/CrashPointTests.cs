using System.Collections.Concurrent;
using ClusterPortal.Agent.Core.Tests.Databases;
using ClusterPortal.Agent.Core.Tests.Scenarios;
using ClusterPortal.Agent.Simulation;
using Xunit.Abstractions;

namespace ClusterPortal.Agent.Core.Tests.Simulation;

/// <summary>
/// Every story once more for each thing that an agent does on its machine: starting, stopping, opening a gate, writing to disk. Right before it the agent is
/// killed, and starts again a moment later. Nothing may run twice, and in the end everything runs that would have run.
/// </summary>
public sealed class CrashPointTests(ITestOutputHelper output)
{
    /// <summary>Of all the points; <c>PORTAL_EXHAUSTIVE=1</c> takes each.</summary>
    private static readonly int Share = Exhaustive.Wanted ? 1 : 40;

    /// <summary><c>PORTAL_SCENARIOS=removal/</c> takes only the scenarios whose names begin so.</summary>
    private static readonly string Prefix = Environment.GetEnvironmentVariable("PORTAL_SCENARIOS") ?? "";

    [Fact]
    [Trait("Suite", "extended")]
    public void An_agent_killed_at_any_point_of_its_work_goes_on_from_there()
    {
        var stories = ScenarioTests.WithPortal().Concat(AdministrationTests.Stories())
            .Where(story => story.Name.StartsWith(Prefix, StringComparison.Ordinal))
            .Select(story => (story.Name, Scenario: new Scenario(story.Text))).ToList();
        var points = new ConcurrentBag<(string Name, Scenario Scenario, int Point, string Whole)>();
        var failures = new ConcurrentBag<string>();
        Parallel.ForEach(stories, story =>
        {
            try
            {
                var count = 0;
                var whole = string.Join(", ", story.Scenario.PlayDisturbed(cluster => cluster.BeforeWork = _ => count++));
                for (var point = 0; point < count; point++)
                    points.Add((story.Name, story.Scenario, point, whole));
            }
            catch (InvariantException broken)
            {
                failures.Add($"{story.Name}, without a kill: {broken.Message}");
            }
        });

        var chosen = points.OrderBy(point => point.Name, StringComparer.Ordinal).ThenBy(point => point.Point).Where((_, i) => i % Share == 0).ToList();
        Parallel.ForEach(chosen, point =>
        {
            if (Failure(point.Scenario, point.Point, point.Whole) is { } failure)
                failures.Add($"{point.Name}, killed before its work number {point.Point}: {failure}");
        });

        output.WriteLine($"{chosen.Count} of {points.Count} points in {stories.Count} stories");
        Assert.True(failures.IsEmpty, string.Join('\n', failures.Order(StringComparer.Ordinal)));
    }

    private static string? Failure(Scenario scenario, int point, string whole)
    {
        try
        {
            var running = string.Join(", ", scenario.PlayDisturbed(cluster => cluster.BeforeWork = machine =>
            {
                if (point-- != 0)
                    return;
                machine.KillAgent();
                cluster.Scheduler.After(TimeSpan.FromMilliseconds(300), machine.StartAgent);
            }));
            return running == whole ? null : $"{running} run instead of {whole}";
        }
        catch (InvariantException broken)
        {
            return broken.Message;
        }
    }
}
