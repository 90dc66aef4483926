using System.Collections.Concurrent;
using System.Globalization;
using ClusterPortal.Agent.Simulation;
using ClusterPortal.Agent.Simulation.Histories;
using ClusterPortal.Agent.Simulation.Oracle;
using ClusterPortal.Agent.Simulation.Scenarios;
using ClusterPortal.Shared.Topology;

const string Usage = """
    simulate --seed N             tells one history: what happened, and what the operators saw
    simulate --seeds A..B         plays many on all cores and names those that fail
    simulate --minimise N         leaves out of a failing history what the failure does not need: a scenario
    simulate --play FILE          plays a scenario
    simulate --pacemaker A..B     imports drawn Pacemaker clusters and compares their behaviour with crm_simulate
    simulate --speed              simulated hours for each core hour, with five nodes
    simulate --soak LEDGER        plays seed after seed and goes on where the last soak ended; [--cores N] [--count N] [--commit NAME]

    A history is drawn whole from its seed, but for what is given:
      --nodes 2..16   --policy majority|witness|two-node|ping   --without-quorum stop|freeze|ignore   --minutes N
      --guests: every group is a virtual machine that migrates live
      --drbd: a client writes to a DRBD resource, and every promoted copy must have all acknowledged writes
              that the operator has not given up
      --database: a client writes to a promotable clone, and every promoted copy must have all acknowledged rows
      --pauses: only the pauses of the network and the dead switch ports with which each history ends
    --log adds every step of every machine to --seed and --play, --packets every packet.
    """;

CultureInfo.DefaultThreadCurrentCulture = CultureInfo.CurrentCulture = CultureInfo.InvariantCulture;
var options = new Dictionary<string, string>(StringComparer.Ordinal);
for (var i = 0; i < args.Length; i++)
    options[args[i]] = args[i] is "--log" or "--guests" or "--drbd" or "--database" or "--pauses" or "--packets" or "--speed" ? ""
        : ++i < args.Length ? args[i] : "";
try
{
    return Run();
}
catch (Exception refused) when (refused is FormatException or ArgumentException or OverflowException or IOException)
{
    Console.Error.WriteLine($"{refused.Message}\n\n{Usage}");
    return 2;
}

int Run()
{
    var plan = new Plan(1)
    {
        Nodes = Take("--nodes") is { } nodes ? Within(Number(nodes), 2, 16, "nodes") : null,
        Policy = Take("--policy") is { } policy ? Enum.Parse<QuorumPolicy>(policy.Replace("-", "", StringComparison.Ordinal), ignoreCase: true) : null,
        NoQuorum = Take("--without-quorum") is { } then ? Enum.Parse<NoQuorumPolicy>(then, ignoreCase: true) : null,
        Guests = Take("--guests") is not null,
        Drbd = Take("--drbd") is not null,
        Database = Take("--database") is not null,
        Pauses = Take("--pauses") is not null,
        Length = TimeSpan.FromMinutes(Take("--minutes") is { } minutes ? Within(Number(minutes), 1, 600, "minutes") : 5),
    };
    var (packets, log) = (Take("--packets") is not null, Take("--log") is not null);
    var (cores, count, commit) = (Take("--cores") ?? "2", Take("--count") ?? "100000", Take("--commit") ?? "unnamed");
    if (options.Count != 1)
        throw new FormatException(options.Count == 0 ? "What is to be simulated?" : $"Not understood together: {string.Join(' ', options.Keys)}");
    var (verb, value) = options.First();
    return verb switch
    {
        "--seed" => Tell(new Scenario(HistoryDraw.Draw(plan with { Seed = (ulong)Number(value) })), log || packets, packets),
        "--play" => Tell(new Scenario(File.ReadAllText(value)), log || packets, packets),
        "--seeds" when value.Split("..") is [var from, var to] => Many(plan, Number(from), Number(to)),
        "--pacemaker" when value.Split("..") is [var from, var to] => OracleSoak.Run(Number(from), Number(to)) ? 0 : 1,
        "--minimise" => Minimise(HistoryDraw.Draw(plan with { Seed = (ulong)Number(value) })),
        "--speed" => Many(plan with { Nodes = 5 }, 1, 400),
        "--soak" => RunSoak(value, commit, Within(Number(cores), 1, 1024, "cores"), (ulong)Number(count)),
        _ => throw new FormatException($"Not understood: {verb} {value}"),
    };
}

string? Take(string option) => options.Remove(option, out var value) ? value : null;

static long Number(string text) => long.Parse(text, NumberStyles.None, CultureInfo.InvariantCulture);

static int Within(long number, int least, int most, string what) =>
    number >= least && number <= most ? (int)number : throw new FormatException($"{number} {what}: {least} to {most} are possible.");

static int Tell(Scenario scenario, bool log, bool packets)
{
    Console.WriteLine(scenario.Cluster + "\n");
    var seen = new OperatorLog { Written = log ? null : Console.WriteLine };
    try
    {
        scenario.Tell(seen, log ? Console.Out : null, packets);
        Console.WriteLine($"\n{Exemptions.Table([scenario.Stage!.Cluster.Exemptions.Counts])}");
        Console.WriteLine($"\nEvery invariant held; trace {scenario.Stage!.Cluster.Trace.Hash:x16}.");
        return 0;
    }
    catch (InvariantException broken)
    {
        Console.WriteLine($"\nFAILED {broken.Message}");
        if (SeedRun.IsExcused(scenario, broken))
            Console.WriteLine($"Among many seeds, this counts as an exemption ({Exemption.SecondQuorum.Name}).");
        return 1;
    }
}

static int Minimise(string history)
{
    Console.WriteLine(Minimiser.Minimise(history) ?? "Nothing fails.");
    return 0;
}

static int Many(Plan plan, long first, long last)
{
    var sum = new SoakEntry("", (ulong)first, (ulong)last);
    var failures = new ConcurrentBag<Outcome>();
    var trace = 0UL;
    Parallel.For(first, last + 1, new ParallelOptions { MaxDegreeOfParallelism = Environment.ProcessorCount }, seed =>
    {
        var outcome = SeedRun.Run(plan with { Seed = (ulong)seed });
        lock (sum)
        {
            sum.Add(outcome);
            trace ^= outcome.Hash;
        }

        if (outcome.Failure is null)
            return;
        failures.Add(outcome);
        Console.WriteLine($"{outcome.Plan.Command}: {outcome.Verdict}\n    {outcome.Failure.ReplaceLineEndings("\n    ")}");
    });
    var coreHours = Environment.CpuUsage.TotalTime.TotalHours; // whatever else the machine does
    Console.WriteLine($"{sum.Histories} histories, {failures.Count} failed; {sum.SimulatedHours:0.0} simulated hours, {sum.SimulatedHours / coreHours:N0} for each core hour; {sum.Faults.Values.Sum()} faults, {sum.Starts} starts, {sum.Failovers} failovers, {sum.Events} events");
    Console.WriteLine(Exemptions.Table([sum.Exemptions]));
    Console.WriteLine($"trace {trace:x16}");
    return failures.IsEmpty ? 0 : 1;
}

static int RunSoak(string path, string commit, int cores, ulong count)
{
    using var ledger = new SoakLedger(path, commit);
    return new Soak(ledger, commit, cores).Run(count) ? 0 : 1;
}
