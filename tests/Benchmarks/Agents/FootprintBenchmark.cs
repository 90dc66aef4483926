using ClusterPortal.Benchmarks.Failover;

namespace ClusterPortal.Benchmarks.Agents;

/// <summary>The memory of the HAProxy pair beside keepalived's, and how often a takeover waits for pages from the disk.</summary>
internal static class FootprintBenchmark
{
    private const int Takeovers = 5;

    public static void Run()
    {
        var agent = AgentProgram.Released ?? throw new InvalidOperationException("Run this with ./portal bench agent.");
        var ourFaults = MajorFaults(isOurs: true, agent);
        var theirFaults = MajorFaults(isOurs: false, "/usr/sbin/keepalived");
        using var ours = new DefaultPair(isOurs: true);
        using var theirs = new DefaultPair(isOurs: false);
        Thread.Sleep(TimeSpan.FromSeconds(30)); // the heap has reached its size
        var ourMemory = Profile(ours);
        var theirMemory = Profile(theirs);
        var rows = ourMemory.Zip(theirMemory, (our, their) => $"{our.Part} | {Megabytes(our.Mappings)} | {Megabytes(their.Mappings)}")
            .ToList();
        Console.Write(Figures.Table("footprint", "The HAProxy pair | ClusterPortal | keepalived",
            [$"Major faults in a takeover | {ourFaults} | {theirFaults}", rows[0]]));
        // The manual has only the total, so its parts are printed and not saved.
        Console.WriteLine(string.Concat(rows.Skip(1).Select(row => $"| {row} |\n")));
    }

    /// <summary>Of the standby, after a cold start and the eviction of what it has not locked.</summary>
    private static Series MajorFaults(bool isOurs, string program)
    {
        var series = new Series();
        for (var run = 0; run < Takeovers; run++)
        {
            using var copy = new ColdProgram(program);
            using var pair = new DefaultPair(isOurs, copy);
            var standby = pair.ProcessesOf(2);
            Array.ForEach(standby, copy.Evict);
            var before = standby.Sum(ColdProgram.MajorFaults);
            pair.Cluster.Network.Isolate(1);
            pair.Probe.TimeToTakeover();
            series.Add(standby.Sum(ColdProgram.MajorFaults) - before, twice: 0);
        }

        return series;
    }

    private static (string Part, IEnumerable<Mapping> Mappings)[] Profile(DefaultPair pair)
    {
        var processes = pair.ProcessesOf(1);
        var path = new FileInfo($"/proc/{processes[0]}/exe").LinkTarget;
        var all = processes.SelectMany(Mapping.Of).ToList();
        var program = all.FindAll(mapping => mapping.Path == path);
        var anonymous = all.FindAll(mapping => mapping.Path is not ['/', ..]);
        var programEnd = program.Max(mapping => mapping.Start + mapping.Size);
        return
        [
            ("Resident memory of the idle owner", all),
            ("Of that, code", program.Where(mapping => mapping.Access == "r-xp")),
            ("Constants and unwind tables", program.Where(mapping => mapping.Access != "r-xp")),
            ("Type tables and static variables", anonymous.Where(mapping => mapping.Start == programEnd)),
            ("Heaps and stacks", anonymous.Where(mapping => mapping.Start != programEnd)),
            ("Shared libraries", all.Where(mapping => mapping.Path is ['/', ..] && mapping.Path != path)),
        ];
    }

    private static string Megabytes(IEnumerable<Mapping> mappings) =>
        FormattableString.Invariant($"{mappings.Sum(mapping => mapping.Resident) / 1024.0 / 1024:0} MB");
}
