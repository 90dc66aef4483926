using ClusterPortal.Agent.Simulation.Scenarios;

namespace ClusterPortal.Agent.Simulation.Histories;

/// <summary>Plays what a seed tells.</summary>
public static class SeedRun
{
    /// <param name="log">Gets what every machine does, line by line.</param>
    /// <param name="packets">And every packet.</param>
    public static Outcome Run(Plan plan, TextWriter? log = null, bool packets = false) => Play(plan, new Scenario(HistoryDraw.Draw(plan)), log, packets);

    /// <param name="watch">Gets the cluster before anything happens to it.</param>
    public static Outcome Watched(Plan plan, Action<Cluster> watch) => Play(plan, new Scenario(HistoryDraw.Draw(plan)) { Watch = watch });

    /// <summary>What went wrong with a seed; null: nothing.</summary>
    internal static string? Failure(ulong seed) => Run(new Plan(seed)).Failure;

    /// <summary>For a failed run. A second quorum breaks safety, but the cluster must still settle afterwards.</summary>
    internal static bool IsExcused(Scenario scenario, InvariantException broken) =>
        broken.IsSplit && scenario is { Expected: false, Stage.Cluster.Voters.HadSecondQuorum: true };

    internal static Outcome Play(Plan plan, Scenario scenario, TextWriter? log = null, bool packets = false)
    {
        var (verdict, failure, excused) = (Verdict.Held, (string?)null, (string?)null);
        try
        {
            scenario.Tell(new OperatorLog { Muted = true }, log, packets);
        }
        catch (InvariantException broken) when (IsExcused(scenario, broken))
        {
            excused = broken.Message;
            scenario.Stage!.Cluster.Exemptions.Excuse(Exemption.SecondQuorum);
        }
        catch (InvariantException broken)
        {
            (verdict, failure) = (scenario.Expected ? Verdict.Unsettled : Verdict.Unsafe, broken.Message);
        }
        catch (Exception broken) when (broken is not OutOfMemoryException)
        {
            (verdict, failure) = (Verdict.Crashed, broken.ToString());
        }

        return scenario.Stage?.Cluster is not { } cluster ? new Outcome(plan, 0, TimeSpan.Zero, 0, 0, 0, verdict, failure)
            : new Outcome(plan, cluster.Trace.Hash, cluster.Elapsed, cluster.Scheduler.Executed, cluster.Gates.Openings,
                cluster.Gates.Moves, verdict, failure)
            {
                Excused = excused,
                Faults = scenario.Happened,
                Exemptions = cluster.Exemptions.Counts,
                LiveMigrations = cluster.LiveMigrations,
                PromotionsAlone = cluster.Drbd?.PromotionsAlone ?? 0,
                LossesAccepted = cluster.Drbd?.LossesAccepted ?? 0,
            };
    }
}
