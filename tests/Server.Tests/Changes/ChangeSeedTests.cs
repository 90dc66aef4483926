using System.Globalization;
using ClusterPortal.Server.Tests.Manual;
using Xunit.Abstractions;

namespace ClusterPortal.Server.Tests.Changes;

/// <summary>
/// CHANGE_SEEDS=FIRST..LAST plays other seeds, on all cores. A single seed also writes every step of every machine. CHANGE_RESULTS names
/// a file that gets each result at once.
/// </summary>
[Trait("Work", "simulation")]
public sealed class ChangeSeedTests(ITestOutputHelper output)
{
    private const int Few = 20, Seeds = 200;

    /// <summary>Seeds that have caught a mutant. The search tries them first.</summary>
    private static readonly int[] Catching = [1, 2, 4, 13, 74];

    private readonly ExemptionCounts _exemptions = new();

    public static TheoryData<string> Mutants => [.. Mutant.All.Keys];

    [Fact]
    public void No_change_of_a_few_seeds_causes_an_outage_that_was_not_announced()
    {
        Assert.All(Enumerable.Range(1, Few), seed => Assert.Null(ChangeRun.Failure((ulong)seed, Mutant.None, exemptions: _exemptions)));
        output.WriteLine($"{_exemptions}");
    }

    [Fact]
    [Trait("Suite", "extended")]
    public void A_node_plans_as_the_portal_does_and_notices_every_unannounced_loss()
    {
        var failures = Enumerable.Range(1, 3 * Few).Select(n => ChangeRun.Failure((ulong)n, Mutant.None, onNode: true)).OfType<string>();
        Assert.All(failures, Assert.Fail);
    }

    [Fact]
    public void Every_exemption_is_a_stated_limit()
    {
        var limits = Section("docs/limits.md", "Plans and placement") + Section("docs/dev/protocol.md", "Further limits");
        Assert.All(Exemption.All, exemption => Assert.Contains(exemption.Limit, limits, StringComparison.Ordinal));

        static string Section(string page, string heading) =>
            new ManualPage(page).Text.Replace("\n  ", " ", StringComparison.Ordinal).Split("\n## ")
                .Single(section => section.StartsWith(heading, StringComparison.Ordinal));
    }

    [Fact]
    [Trait("Suite", "extended")]
    public void No_change_causes_an_outage_that_was_not_announced() =>
        PlaySeeds(Few + 1, Seeds, (seed, log) => ChangeRun.Failure(seed, Mutant.None, log, exemptions: _exemptions));

    [Fact]
    public void Service_returns_after_a_failed_action_if_its_former_owner_can_serve() =>
        PlaySeeds(1, 3 * Few, (seed, log) => ChangeRun.FailureOfPatch(seed, log, _exemptions));

    [Fact]
    public void An_unattended_script_is_held_to_the_four_rules() =>
        PlaySeeds(1, Few, (seed, log) => ChangeRun.FailureOfScript(seed, log, _exemptions));

    [Theory]
    [InlineData(3794)] // a rollback restarts a group and removes a dependency on it
    [InlineData(4147)] // a node is added, and a group moves to it
    [InlineData(6570)]
    [InlineData(7416)] // the rollback of a failed append below a dependent group
    [InlineData(8079)]
    [InlineData(8088)]
    [InlineData(9493)] // the end of a maintenance beside a dependent group
    public void A_seed_that_once_failed_passes(ulong seed) => Assert.Null(ChangeRun.Failure(seed, Mutant.None, isBasic: true));

    [Theory]
    [InlineData(107)] // out-of-service loses a successor that only reached fewer ping groups
    [InlineData(1007)] // a restore while only an idle node has the edit of a clone
    [InlineData(2085)] // a standby waits for its copy of a new clone
    [InlineData(2524)] // a virtual service waits for a new clone
    [InlineData(2722)] // the deferred edit of an active-active VIP
    public void A_seed_with_all_fields_that_once_failed_passes(ulong seed) => Assert.Null(ChangeRun.Failure(seed, Mutant.None));

    [Theory]
    [InlineData(566)] // the successor is lost, and the director that is left reaches no real server
    [InlineData(655)] // the only node that is left was unfit before, and now fails the broken start
    public void A_patch_that_once_failed_passes(ulong seed) => Assert.Null(ChangeRun.FailureOfPatch(seed, log: null, _exemptions));

    [Theory]
    [InlineData(326)] // an edited program dies before each monitor, and restarts between two looks
    [InlineData(375)] // a move away from a node in maintenance
    [InlineData(554)] // the copies of an edited clone keep dying
    [InlineData(1025)] // a resource is inserted while its owner is in maintenance
    [InlineData(1104)] // an appended program dies before each monitor
    [InlineData(1607)] // a rollback after a revision that changed nothing
    [InlineData(303)] // a group is renamed while its stop waits for a maintenance
    [InlineData(1655)] // the same while a broken edit waits
    [InlineData(495)] // dead real servers in an unmanaged group
    [InlineData(1267)]
    [InlineData(884)] // an appended program hangs, and a later undo restarts its group
    [InlineData(1517)]
    [InlineData(1688)] // an edited program dies, and its onFail sets the last node to standby
    public void A_script_that_once_failed_passes(ulong seed) => Assert.Null(ChangeRun.FailureOfScript(seed, log: null, _exemptions));

    [Theory]
    [MemberData(nameof(Mutants))]
    [Trait("Suite", "extended")]
    public void Random_runs_catch_a_fault_that_is_put_back(string mutant)
    {
        var caught = Catching.Union(Enumerable.Range(1, Seeds))
            .Select(seed => (Seed: (ulong)seed, Failure: ChangeRun.Failure((ulong)seed, Mutant.All[mutant], isBasic: true)))
            .FirstOrDefault(run => run.Failure is not null && ChangeRun.Failure(run.Seed, Mutant.None, isBasic: true) is null).Failure;

        output.WriteLine(caught ?? "");
        Assert.NotNull(caught);
    }

    private void PlaySeeds(int usualFirst, int usualLast, Func<ulong, TextWriter?, string?> failureOf)
    {
        var asked = Environment.GetEnvironmentVariable("CHANGE_SEEDS")?.Split("..")
            .Select(n => int.Parse(n, CultureInfo.InvariantCulture)).ToList();
        var (first, last) = asked is null ? (usualFirst, usualLast) : (asked[0], asked[^1]);
        using var log = first == last ? new StringWriter(CultureInfo.InvariantCulture) : null;
        using var results = Environment.GetEnvironmentVariable("CHANGE_RESULTS") is { } path
            ? TextWriter.Synchronized(new StreamWriter(path) { AutoFlush = true }) : null;

        var failures = Enumerable.Range(first, last - first + 1).AsParallel().AsOrdered()
            .WithDegreeOfParallelism(asked is null ? 1 : Environment.ProcessorCount)
            .Select(Play).OfType<string>().ToList();

        output.WriteLine(log?.ToString() ?? $"{last - first + 1} seeds, {failures.Count} failed");
        output.WriteLine($"{_exemptions}");
        results?.WriteLine($"{_exemptions}");
        Assert.True(failures.Count == 0, $"{failures.Count} seeds fail:\n{string.Join('\n', failures.Take(40))}");

        string? Play(int seed)
        {
            var failure = failureOf((ulong)seed, log);
            results?.WriteLine(failure ?? $"# seed {seed} passes");
            return failure;
        }
    }
}
