using System.Diagnostics;
using System.Text;
using ClusterPortal.Lab.Tests.Network;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Lab.Tests;

/// <summary>
/// Debian's ldirectord fills the kernel's table from seeded files, and from our export of them. Both must be the table we compile.
/// </summary>
[Trait("Suite", "soak")]
[Trait("Proof", "long")]
public sealed class LdirectordOracleTests
{
    private const int Services = 5;

    [Fact]
    public void An_imported_file_and_its_export_give_the_table_that_ldirectord_makes()
    {
        var random = new Random(19);
        var file =
            "checkinterval=600\nfallback=127.0.0.1\n" + string.Concat(Enumerable.Range(1, Services).Select(i => Virtual(random, i)));
        var report = Importer.Read(new ImportRequest { Name = "c", Files = [new("ldirectord.cf", Encoding.UTF8.GetBytes(file))] });
        Assert.False(ImportText.HasErrors(report), string.Join('\n', report.Problems) + file);
        var topology = report.Topology!;
        var expected = Text(IpvsCompiler.Compile(topology, topology.Groups.Select(g => g.Name), (_, _) => false));
        using var network = new LabNetwork(("d1", ["10.77.0.1/24"], []), ("d2", ["10.77.0.2/24"], []), ("d3", ["10.77.0.3/24"], []));
        Same(expected, Programmed(network["d1"], file, expected));
        var check = new HealthCheck { Type = CheckType.On, Request = "/a", Receive = "a#\"b\nc" };
        var exported =
            Exporter.Ldirectord(topology with { VirtualServices = [.. topology.VirtualServices.Select(s => s with { Check = check })] });
        Same(expected, Programmed(network["d2"], exported[0].Text, expected));
        Tool.Feed(Exporter.Ipvsadm(topology)[0].Text, "ip", "netns", "exec", network["d3"].Namespace, "ipvsadm", "-R");
        Same(expected, Text(network["d3"].Kernel.Ipvs.Read().Table));
    }

    private static void Same(string ours, string theirs) => Assert.True(ours == theirs,
        $"Only ours:\n{string.Join('\n', ours.Split('\n').Except(theirs.Split('\n')))}\n"
        + $"Only theirs:\n{string.Join('\n', theirs.Split('\n').Except(ours.Split('\n')))}");

    private static string Virtual(Random random, int number)
    {
        string Any(params string[] choices) => choices[random.Next(choices.Length)];
        var (six, mark) = (number % 5 == 0 ? "6" : "", number % 4 == 0);
        string Host(int last) => six == "" ? $"10.77.{number}.{last}" : $"[2001:db8:{number}::{last}]";
        var port = Any("8080", "domain", "53", "8443");
        string[] lines =
        [
            $"real{six}={Host(11)}:{(mark ? "81" : port)} {Any("gate", "masq", "ipip")} {Any("", "7", "3 l:5 u:9", "2 u:40")}",
            six == "" && number % 3 == 0 ? $"real={Host(12)}->{Host(13)}:8081 masq" : "",
            port is "8080" or "8443" || mark ? Any("checktype=on", "") : "checktype=on",
            mark ? Any("", "protocol=fwm") : Any("", "protocol=tcp", "protocol=udp"),
            Any("", "scheduler=rr", "scheduler = wlc # least loaded", "scheduler=sh\n\tschedflags=sh-port"),
            Any("", "persistent=600", $"persistent=30\n\tnetmask={(six == "" ? "255.255.255.0" : "64")}"),
            Any("", "ops=yes", "quiescent=yes"),
        ];
        return $"virtual{six}={(mark ? $"{number}" : $"{Host(1)}:{port}")}\n" + string.Concat(lines.Where(l => l != "")
            .Select(l => $"\t{l}\n"));
    }

    /// <summary>The table once it is the expected one, or after ten minutes. Each server takes several runs of ipvsadm.</summary>
    private static string Programmed(LabHost host, string configuration, string expected)
    {
        var folder = Directory.CreateTempSubdirectory("cplab-").FullName;
        var file = Path.Combine(folder, host.Name + ".cf");
        File.WriteAllText(file, $"supervised=yes\nlogfile=\"{folder}/log\"\n{configuration}");
        using var process = Process.Start("ip", ["netns", "exec", host.Namespace, "/usr/sbin/ldirectord", file, "start"]);
        try
        {
            var clock = Stopwatch.StartNew();
            while (Text(host.Kernel.Ipvs.Read().Table) != expected && clock.Elapsed.TotalMinutes < 10)
                Assert.False(process.WaitForExit(500), "ldirectord refused:\n" + configuration);
            return Text(host.Kernel.Ipvs.Read().Table);
        }
        finally
        {
            process.Kill(entireProcessTree: true);
            process.WaitForExit();
            Directory.Delete(folder, recursive: true);
        }
    }

    private static string Text(IpvsTable table) => string.Join('\n', table.Services.SelectMany(entry =>
            IpvsadmText.Save(new IpvsTable([entry])).Split('\n', StringSplitOptions.RemoveEmptyEntries)
                .Concat(entry.Destinations.Select(d => $"{IpvsCompiler.Endpoint(d.Key)} {d.LowerThreshold} {d.UpperThreshold}")))
        .Order(StringComparer.Ordinal));
}
