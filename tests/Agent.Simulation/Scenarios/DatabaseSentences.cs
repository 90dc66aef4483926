using ClusterPortal.Agent.Simulation.Databases;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Simulation.Scenarios;

/// <summary>Faults of a <see cref="SimulatedDatabase"/>, and what its client expects.</summary>
internal static class DatabaseSentences
{
    public static void AddActions(Vocabulary<Stage> known)
    {
        known.Add("where the primary is: {action...}", (s, a) =>
        {
            if (s.Cluster.Database!.Primary is { } primary)
                _ = Actions.Do(s, a[0].Replace("NODE", primary.Machine.Name, StringComparison.Ordinal)) ?? throw new FormatException(a[0]);
        });
        foreach (var step in (string[])["clears its setting", "restores its setting", "ends the mark", "rewinds"])
        {
            known.Add($"as soon as {{node}} {step}: {{action...}}", (s, a) =>
                s.Cluster.Database!.After(On(s, a[0]), step, () => _ = Actions.Do(s, a[1]) ?? throw new FormatException(a[1])));
        }

        known.Add("the database of {node} lags by {number} rows", (s, a) => On(s, a[0]).Lag = Words.Number(a[1]));
        known.Add("the database of {node} replicates again", (s, a) => On(s, a[0]).IsCutOff = false);
        known.Add("the checkpointer of {node} is busy for {time...}", (s, a) => On(s, a[0]).Setting.Delay = Words.Time(a[1]));
        known.Add("the log of {node} ends inside a record", (s, a) => On(s, a[0]).EndsInsideRecord = true);
        known.Add("the database crashes on {node}", (s, a) => On(s, a[0]).Crash());
        known.Add("clients take all connections of {node}", (s, a) => On(s, a[0]).TurnsClientsAway = true);
        known.Add("the database disk of {node} fills up", (s, a) => On(s, a[0]).IsFull = true);
        known.Add("the database of {node} cannot replicate", (s, a) => On(s, a[0]).IsCutOff = true);
        known.Add("the database of {node} needs {time...} to start", (s, a) => On(s, a[0]).Slowness = Words.Time(a[1]));
        known.Add("the next {verb} hangs on {nodes...}", (s, a) => Array.ForEach(Words.List(a[1]), node => On(s, node).HangsIn = a[0]));
        known.Add("a setting is mistyped on {nodes...}", (s, a) => OnEach(s, a[0], server => server.HasMistypedSetting = true));
        known.Add("a limit is too low on {nodes...}", (s, a) => OnEach(s, a[0], server => server.HasLowLimit = true));
        known.Add("a promotion ends the server on {nodes...}", (s, a) => OnEach(s, a[0], server => server.DiesInPromotion = true));
        known.Add("a new database is created on {nodes...}", (s, a) => OnEach(s, a[0], server => server.CreateNewDatabase()));
        known.Add("no connection is free on {node}", (s, a) => On(s, a[0]).HasNoFreeConnection = true);
        known.Add("no process starts on {nodes...}", (s, a) => OnEach(s, a[0], server => server.Sickness = Sickness.NoProcesses));
        known.Add("every program is late on {nodes...}", (s, a) => OnEach(s, a[0], server => server.Sickness = Sickness.SlowPrograms));
        known.Add("every login is late on {nodes...}", (s, a) => OnEach(s, a[0], server => server.Sickness = Sickness.SlowLogins));
        known.Add("the database of {node} hangs", (s, a) => On(s, a[0]).Hangs = On(s, a[0]).Runs);
        known.Add("the database disk hangs on {nodes...}", (s, a) => OnEach(s, a[0], server => server.HasHungDisk = true));
        known.Add("the database disk works again on {nodes...}", (s, a) => OnEach(s, a[0], server => server.HasHungDisk = false));
        known.Add("the client stops writing", (s, _) => s.Cluster.Database!.IsIdle = true);
        known.Add("the client writes again", (s, _) => s.Cluster.Database!.IsIdle = false);
        known.Add("the archiver of {node} hangs", (s, a) => On(s, a[0]).HasHungArchiver = true);
        known.Add("somebody promotes the database on {node}", (s, a) => On(s, a[0]).PromoteByHand());
        known.Add("somebody promotes the running standby on {node}", (s, a) => On(s, a[0]).IsStray = true);
        known.Add("an operator accepts the database on {node}", (s, a) => Accept(s, On(s, a[0]).Machine));
        known.Add("the faults of the database end", (s, _) => s.Cluster.Database!.Repair());
        known.Add("take a snapshot of the database on {node}", (s, a) => On(s, a[0]).TakeSnapshot());
        known.Add("restore the database on {node}", (s, a) => On(s, a[0]).RestoreSnapshot());
        known.Add("the database is asynchronous", (s, _) =>
            s.Cluster.Database!.Servers.ForEach(server => server.Setting.Change(isOn: false)));
        known.Add("a failover may lose rows", (s, _) => s.Cluster.Database!.MayLoseRows = true);
        known.Add("ALTER SYSTEM fails on {nodes...}", (s, a) => OnEach(s, a[0], server => server.RefusesSettings = true));
        known.Add("an operator follows the remedies", (s, _) => FollowRemedies(s));
    }

    public static void AddExpectations(Vocabulary<Stage> known)
    {
        known.Add("a row is acknowledged within {time...}", (s, a) =>
        {
            // Rows that were on their way do not count.
            var goal = s.Cluster.Database!.Acknowledged + 4;
            Await(s, a[0], () => s.Cluster.Database.Acknowledged >= goal, () => { });
        });
        known.Add("the database of {node} warns {words...}", (s, a) => Await(s, "30 s",
            () => On(s, a[0]).Machine.Copy!.Core.Status.Warnings.Any(one => one.Contains(a[1], StringComparison.Ordinal)), () => { }));
        known.Add("the monitor of {node} says {words...}", (s, a) => Await(s, "30 s", () => Says(On(s, a[0]), a[1]), () => { }));
        known.Add("no database stops for {time...}", (s, a) => NoneStops(s, Words.Time(a[0])));
        known.Add("the database of {node} has no warning", (s, a) =>
            Await(s, "0 s", () => !On(s, a[0]).Machine.Copy!.Core.Status.Warnings.Any(), () => { }));
        known.Add("the database of {node} ends within {time...}", (s, a) => Await(s, a[1], () => !On(s, a[0]).Runs, () => { }));
        known.Add("the database of {node} is alone", (s, a) =>
            Await(s, "10 s", () => On(s, a[0]).Machine.Copy!.Core.Status.Report?.Alone == true, () => { }));
        known.Add("the database of {node} waits for a standby", (s, a) => Await(s, "90 s", () => IsSynchronous(On(s, a[0])), () => { }));
        known.Add("the database of {node} stays asynchronous for {time...}", (s, a) => StaysAsynchronous(s, On(s, a[0]), Words.Time(a[1])));
        known.Add("every copy is back by itself within {time...}", (s, a) =>
            Await(s, a[0], () => s.Cluster.Machines.All(machine => IsWell(s, machine)), () => { }));
        known.Add("the remedies restore every copy within {time...}", (s, a) =>
        {
            var good = 0;
            Await(s, a[0], () => (good = s.Cluster.Machines.All(machine => IsWell(s, machine)) ? good + 1 : 0) > 40, () =>
                FollowRemedies(s));
        });
    }

    private static SimulatedServer On(Stage stage, string node) => stage.Cluster.Database!.Servers[stage.Cluster.IndexOf(node)];

    private static void OnEach(Stage stage, string nodes, Action<SimulatedServer> change) =>
        Array.ForEach(Words.List(nodes), node => change(On(stage, node)));

    /// <summary>Where a crash point may kill an agent under the command, the operator repeats it.</summary>
    private static void Accept(Stage stage, Machine machine)
    {
        var isAccepted = false;
        _ = machine.Copy?.Core.Repairs.Accept().Then(answer => isAccepted = answer.Ok);
        if (stage.Cluster.BeforeWork is null)
            return;
        stage.Cluster.Scheduler.After(TimeSpan.FromSeconds(5), () =>
        {
            if (!isAccepted && stage.Cluster.Database!.Primary is null)
                Accept(stage, machine);
        });
    }

    private static bool IsSynchronous(SimulatedServer server) =>
        server.Machine.Copy!.Core.Status.Report is { Primary: true, NeededStandbys: 1, Alone: null };

    private static void StaysAsynchronous(Stage stage, SimulatedServer server, TimeSpan time)
    {
        for (var until = stage.Cluster.Elapsed + time; stage.Cluster.Elapsed < until; stage.Run(TimeSpan.FromMilliseconds(500)))
        {
            if (server.Machine.Copy!.Core.Status.Report is not { Asynchronous: true })
                throw new InvariantException($"the database of {server.Machine.Name} is no longer an asynchronous primary");
        }
    }

    private static bool Says(SimulatedServer server, string part) =>
        server.Machine.Copy!.Words.Values.Any(word => word.Detail.ToString().Contains(part, StringComparison.Ordinal));

    private static void NoneStops(Stage stage, TimeSpan time)
    {
        var before = stage.Cluster.Database!.Servers.ConvertAll(RunOf);
        stage.Run(time);
        if (!before.SequenceEqual(stage.Cluster.Database.Servers.Select(RunOf)))
            throw new InvariantException("a database server has stopped, restarted or changed its role");

        static (bool, bool, long) RunOf(SimulatedServer server) => (server.Runs, server.IsPrimary, server.Stamp);
    }

    private static bool IsWell(Stage stage, Machine machine) =>
        machine.Healthy && (machine.Name == stage.Cluster.Topology.Quorum.Witness || HasGoodCopy(stage, machine));

    private static bool HasGoodCopy(Stage stage, Machine machine) => stage.Cluster.Database!.Primary is not null
        && machine.Copy!.Core.Status is { Report: { Replicating: not false, Alone: null }, Warning: null }
        && stage.Report(machine.Name).Groups.All(group => group.FailCount == 0
            && group.State == (group.Group == "servers" || On(stage, machine.Name).IsPrimary ? GroupState.Started : GroupState.Stopped));

    /// <summary>Never accept-copy, which gives rows up.</summary>
    private static void FollowRemedies(Stage stage)
    {
        foreach (var machine in stage.Cluster.Machines.Where(machine => machine.Healthy))
        {
            _ = machine.Copy!.Rebuild();
            foreach (var group in stage.Report(machine.Name).Groups.Where(group =>
                group.FailCount > 0 || group.State == GroupState.Blocked))
                machine.Agent!.CleanUp(group.Group);
        }
    }

    private static void Await(Stage stage, string time, Func<bool> holds, Action everyFiveSeconds)
    {
        for (var (until, turn) = (stage.Cluster.Elapsed + Words.Time(time), 0); !holds(); stage.Run(TimeSpan.FromMilliseconds(500)))
        {
            if (stage.Cluster.Elapsed > until)
                throw new InvariantException(string.Join("; ", stage.Cluster.Machines.Select(Describe)));
            if (++turn % 10 == 0)
                everyFiveSeconds();
        }
    }

    private static string Describe(Machine machine) => machine is not { Agent: { } agent, Copy.Core.Status: var status } ? "off"
        : $"{agent.StateOf("servers")}/{agent.StateOf("database")} {status.Warning ?? status.Rating.Veto?.ToString()}";
}
