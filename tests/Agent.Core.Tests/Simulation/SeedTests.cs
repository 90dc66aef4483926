using System.Collections.Concurrent;
using System.Globalization;
using ClusterPortal.Agent.Simulation;
using Xunit.Abstractions;

namespace ClusterPortal.Agent.Core.Tests.Simulation;

/// <summary>Random histories of five simulated minutes; <c>./portal soak simulate</c> plays as many as one likes.</summary>
public sealed class SeedTests(ITestOutputHelper output)
{
    private const int Few = 20, Sample = 200;

    [Fact]
    public void Every_invariant_holds_in_a_few_histories() => Play(1, Few);

    [Fact]
    [Trait("Suite", "extended")]
    public void Every_invariant_holds_in_a_sample_of_histories() => Play(Few + 1, Sample);

    [Fact]
    [Trait("Suite", "soak")]
    public void Every_invariant_holds_in_every_history() => Play(Sample + 1, 2_000);

    [Fact]
    public void A_migrating_guest_never_runs_twice_or_from_a_stale_copy()
    {
        var outcomes = Enumerable.Range(1, 30).AsParallel().Select(seed => SeedRun.Run(new Plan((ulong)seed) { Guests = true })).ToList();

        Assert.Empty(outcomes.Where(o => o.Failure is not null).Select(o => $"{o.Plan.Command}: {o.Failure}"));
        Assert.True(outcomes.Sum(o => o.LiveMigrations) > outcomes.Count, "hardly anything migrated: the faults prove nothing");
    }

    [Fact]
    public void Every_promoted_copy_has_all_acknowledged_writes()
    {
        var outcomes = Enumerable.Range(1, 20).AsParallel().Select(seed => SeedRun.Run(new Plan((ulong)seed) { Drbd = true })).ToList();

        Assert.Empty(outcomes.Where(o => o.Failure is not null).Select(o => $"{o.Plan.Command}: {o.Failure}"));
        Assert.True(outcomes.Sum(o => o.PromotionsAlone) > outcomes.Count, "hardly any copy was promoted alone: the faults prove nothing");
        Assert.True(outcomes.Sum(o => o.LossesAccepted) > 0, "no current copy was destroyed: the faults prove nothing");
    }

    [Fact]
    public void A_database_loses_no_row_and_the_remedies_restore_its_copies()
    {
        var plans = Enumerable.Range(1, 8).Select(seed => new Plan((ulong)seed) { Database = true, Length = TimeSpan.FromMinutes(2) });
        var outcomes = plans.AsParallel().Select(plan => SeedRun.Run(plan)).ToList();

        Assert.Empty(outcomes.Where(o => o.Failure is not null).Select(o => $"{o.Plan.Command}: {o.Failure}"));
        Assert.True(outcomes.Sum(o => o.Moves) > 2 * outcomes.Count, "hardly any failover: the faults prove nothing");
    }

    [Fact]
    public void One_seed_gives_one_history()
    {
        ulong[] seeds = [1, 2, 3, 4, 5, 6, 7, 8];
        var first = seeds.Select(seed => SeedRun.Run(new Plan(seed))).Select(o => (o.Hash, o.Events, o.Failure)).ToList();
        var again = seeds.Reverse().Select(seed => SeedRun.Run(new Plan(seed), TextWriter.Null)).Reverse().Select(o => (o.Hash, o.Events, o.Failure)).ToList();

        Assert.Equal(first, again);
        Assert.Equal(seeds.Length, first.DistinctBy(o => o.Hash).Count());
    }

    private void Play(int first, int last)
    {
        var outcomes = new ConcurrentBag<Outcome>();
        Parallel.For(first, last + 1, seed => outcomes.Add(SeedRun.Run(new Plan((ulong)seed))));

        output.WriteLine(string.Create(CultureInfo.InvariantCulture,
            $"Simulated: {outcomes.Count:N0} histories, {outcomes.Sum(o => o.Simulated.TotalHours):N0} hours, "
                + $"{outcomes.Sum(o => o.Faults.Values.Sum()):N0} faults, {outcomes.Sum(o => o.Moves):N0} failovers"));
        output.WriteLine(Exemptions.Table(outcomes.Select(o => o.Exemptions)));
        Assert.Empty(outcomes.Where(o => o.Failure is not null).Select(o => $"{o.Plan.Command}: {o.Failure}"));
        Assert.True(outcomes.Sum(o => o.Moves) > outcomes.Count, "hardly anything ever moved: the faults prove nothing");
    }
}
