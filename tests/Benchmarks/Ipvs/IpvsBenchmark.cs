using System.Diagnostics;
using System.Globalization;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Directing;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Agent.Linux.Ipvs;
using ClusterPortal.Agent.Linux.Netlink;
using ClusterPortal.Agent.Linux.Time;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Benchmarks.Ipvs;

/// <summary>The director's table beside ipvsadm, keepalived and a bare loop in C, in the lab, in one boot.</summary>
internal sealed class IpvsBenchmark(LinuxKernel kernel, string folder)
{
    private const int Rounds = 3;
    private const int SmallChanges = 200;
    private static readonly TimeSpan Longest = TimeSpan.FromMinutes(2);

    private readonly List<string> _rows = [];

    public static void Run(string bareLoop)
    {
        using var kernel = new LinuxKernel();
        var folder = Directory.CreateTempSubdirectory("cpbi-").FullName;
        new IpvsBenchmark(kernel, folder).Measure(bareLoop);
    }

    private void Measure(string bareLoop)
    {
        var add = IpvsDiff.Compute(IpvsTable.Empty, LargeTable.Make(1), new HashSet<IpvsServiceKey>());
        var edit = IpvsDiff.Compute(LargeTable.Make(1), LargeTable.Make(2), new HashSet<IpvsServiceKey>());
        var (cold, weights) = (Datagrams("cold", add), Datagrams("weights", edit));
        var (coldRules, weightRules) = (Written("cold.rules", IpvsadmText.Save(LargeTable.Make(1))), Written("weights.rules", IpvsadmText.Save(LargeTable.Make(2)).Replace("-a ", "-e ", StringComparison.Ordinal).Replace("-A ", "-E ", StringComparison.Ordinal)));
        kernel.Ipvs.Apply(add); // code compiled, modules loaded
        Console.WriteLine($"{LargeTable.Services} services with {LargeTable.Servers} real servers each; ms, the median of {Rounds}.");
        Row("cold table", Median(() => Fresh(() => kernel.Ipvs.Apply(add))), Median(() => Fresh(() => Bare(bareLoop, cold))), Median(() => Fresh(() => Tool(coldRules, "ipvsadm", "-R"))), Fresh(StartKeepalived));
        Row("all weights", Median(() => Weights(() => kernel.Ipvs.Apply(edit), add)), Median(() => Weights(() => Bare(bareLoop, weights), add)), Median(() => Weights(() => Tool(weightRules, "ipvsadm", "-R"), add)), null);
        var keeper = new TableKeeper(kernel.Ipvs, new TableMemory(null), () => new Instant(BootClock.Ticks));
        Fresh(() => keeper.Want(LargeTable.Make(1)));
        Row("one weight", OneWeight(keeper), null, null, ReloadKeepalived());
        Fresh(() => kernel.Ipvs.Apply(add));
        Row("whole table read", Median(() => Time(() => kernel.Ipvs.Read())), null, Median(() => Time(() => Tool(null, "ipvsadm", "-Ln"))), null);
        Row("reconciled, nothing to do", Median(() => Time(() => keeper.Look(_ => TableDrift.Repair))), null, null, null);
        Console.WriteLine(Figures.Table("ipvs", "IPVS table | ClusterPortal | A bare loop in C | ipvsadm | keepalived", _rows));
        Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"\nMemory with that table: {Environment.WorkingSet / 1e6:0} MB resident."));
    }

    private void Row(string name, params double?[] values) =>
        _rows.Add(string.Join(" | ",
            values.Select(v => v?.ToString(v < 10 ? "0.00" : "0", CultureInfo.InvariantCulture) ?? "–").Prepend(name)));

    private static double Median(Func<double> measure) => Enumerable.Range(0, Rounds).Select(_ => measure()).Order().ElementAt(Rounds / 2);

    private static double Time(Action action)
    {
        var began = Stopwatch.GetTimestamp();
        action();
        return Stopwatch.GetElapsedTime(began).TotalMilliseconds;
    }

    private double Fresh(Action action) => Fresh(() => Time(action));

    private double Fresh(Func<double> measure)
    {
        kernel.Ipvs.Flush();
        var took = measure();
        return kernel.Ipvs.Read().Destinations.Count == LargeTable.Services * LargeTable.Servers ? took : throw new InvalidOperationException("The table is not whole afterwards.");
    }

    private double Weights(Func<double> measure, IReadOnlyList<IpvsOperation> add)
    {
        kernel.Ipvs.Flush();
        kernel.Ipvs.Apply(add);
        return measure();
    }

    private double Weights(Action action, IReadOnlyList<IpvsOperation> add) => Weights(() => Time(action), add);

    /// <summary>From what is wanted to the kernel's acknowledgement.</summary>
    private static double OneWeight(TableKeeper keeper) => Enumerable.Range(0, SmallChanges)
        .Select(i => LargeTable.Entry(i, 1)).Select(e => e with { Destinations = [e.Destinations[0] with { Weight = 3 }, .. e.Destinations.Skip(1)] })
        .Select(e => Time(() => keeper.Want(e))).Order().ElementAt(SmallChanges / 2);

    private static double Bare(string program, string datagrams) => double.Parse(Tool(null, program, datagrams), CultureInfo.InvariantCulture) / 1_000;

    private static string Tool(string? input, string program, params string[] arguments)
    {
        using var process = Process.Start(new ProcessStartInfo(program, arguments) { UseShellExecute = false, RedirectStandardInput = true, RedirectStandardOutput = true })!;
        if (input is not null)
        {
            using var text = File.OpenRead(input);
            text.CopyTo(process.StandardInput.BaseStream);
        }

        process.StandardInput.Close();
        var output = process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        return process.ExitCode == 0 ? output : throw new InvalidOperationException($"{program} {string.Join(' ', arguments)} ended with {process.ExitCode}.");
    }

    /// <summary>Until its table is whole.</summary>
    private double StartKeepalived()
    {
        var file = Written("keepalived.conf", LargeTable.Keepalived(1, 1));
        return Time(() =>
        {
            Tool(null, "keepalived", "-C", "-f", file, "-p", $"{folder}/k.pid", "-c", $"{folder}/c.pid");
            WaitFor(() => kernel.Ipvs.Read().Destinations.Count == LargeTable.Services * LargeTable.Servers);
        });
    }

    private double ReloadKeepalived()
    {
        Written("keepalived.conf", LargeTable.Keepalived(1, 9));
        var first = LargeTable.Entry(0, 9).Destinations[0];
        var took = Time(() =>
        {
            Tool(null, "kill", "-HUP", ProcessId("k"));
            WaitFor(() => kernel.Ipvs.Read().Table.Services.Any(s => s.Destinations.Contains(first)));
        });
        Tool(null, "kill", "-KILL", ProcessId("k"), ProcessId("c")); // its farewell would empty the table
        return took;
    }

    private string ProcessId(string program) => File.ReadAllText($"{folder}/{program}.pid").Trim();

    private static void WaitFor(Func<bool> condition)
    {
        if (!SpinWait.SpinUntil(condition, Longest))
            throw new InvalidOperationException($"keepalived has not done it in {Longest.TotalSeconds} s.");
    }

    private string Written(string name, string text)
    {
        File.WriteAllText(Path.Combine(folder, name), text);
        return Path.Combine(folder, name);
    }

    /// <summary>The same bytes that the product sends.</summary>
    private string Datagrams(string name, IReadOnlyList<IpvsOperation> operations)
    {
        using var client = new NetlinkClient(NetlinkConstants.Generic);
        var family = GenericNetlink.Find(client, IpvsConstants.Family)!.Value;
        var request = new NetlinkRequest(64 * 1024);
        var path = Path.Combine(folder, name);
        using var file = new BinaryWriter(File.Create(path));
        for (var start = 0; start < operations.Count; start += LinuxIpvs.BatchLength)
        {
            LinuxIpvs.WriteBatch(request, family, 1, operations, start, Math.Min(LinuxIpvs.BatchLength, operations.Count - start));
            file.Write(request.Length);
            file.Write(request.Written);
        }

        return path;
    }
}
