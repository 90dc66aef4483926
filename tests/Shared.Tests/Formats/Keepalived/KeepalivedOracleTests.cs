using System.Globalization;
using System.Text.RegularExpressions;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;
using static ClusterPortal.Shared.Tests.Formats.Keepalived.KeepalivedImport;

namespace ClusterPortal.Shared.Tests.Formats.Keepalived;

/// <summary>The real keepalived judges what is imported and exported. tests/Lab compares the IPVS tables.</summary>
[Trait("Suite", "extended")]
public sealed partial class KeepalivedOracleTests
{
    private static readonly int Count =
        20 * int.Parse(Environment.GetEnvironmentVariable("PORTAL_CASES") ?? "1", CultureInfo.InvariantCulture);

    private static readonly string[] Files = [.. Enumerable.Range(0, Count).Select(seed => new KeepalivedGenerator(seed).File())];

    [Fact]
    public void Every_file_imports_and_each_line_that_keepalived_complains_of_is_a_warning()
    {
        var (missed, seen) = (new SortedSet<string>(StringComparer.Ordinal), 0);
        foreach (var (file, complaints) in Files.Zip(Complaints(Files)))
        {
            var report = Import(file);
            report.Created();
            foreach (Match complaint in Complaint().Matches(complaints))
            {
                seen++;
                var line = report.Lines.Single(l => l.Line == int.Parse(complaint.Groups["line"].Value, CultureInfo.InvariantCulture));
                // keepalived calls these values invalid, and they mean what they say all the same.
                if (line.Outcome is not ImportOutcome.Warning && line.Text is not ("persistence_timeout 0" or "vrrp_garp_interval 0"))
                    missed.Add($"{line.Text}: {complaint.Groups["text"].Value}");
            }
        }

        Assert.True(seen > Count, "keepalived's messages are no longer recognised");
        Assert.True(missed.Count == 0, string.Join('\n', missed));
    }

    [Fact]
    public void Every_export_passes_silently_and_imports_as_the_same_table()
    {
        var topologies = Files.Select(file => Import(file).Created()).ToList();
        var exports = topologies.ConvertAll(topology => Exporter.Keepalived(topology)[0].Text);
        var complaints = string.Concat(Complaints(exports));
        Assert.True(complaints.Length == 0, complaints);
        Assert.Equal(topologies.Select(Table), exports.Select(text => Table(Import(text).Created())), StringComparer.Ordinal);

        static string Table(ClusterTopology topology) =>
            IpvsadmText.Save(IpvsCompiler.Compile(topology, topology.Groups.Select(g => g.Name), (_, _) => true), thresholds: true);
    }

    [Fact]
    public void A_heartbeat_pair_with_both_families_and_half_a_second_exports_silently()
    {
        var topology = Importer.Read(new ImportRequest
        {
            Name = "c",
            AcceptSplitRisk = true,
            Files =
            [
                Fixtures.File("ha.cf", "keepalive 500ms\ndeadtime 2\ninitdead 10\nbcast eth0\nauto_failback off\nnode lb1\nnode lb2\n"),
                Fixtures.File("haresources", "lb1 IPaddr::192.0.2.100/24/eth0 IPv6addr::2001:db8::100/64/eth0\n"),
            ],
        }).Created();
        var files = Exporter.Keepalived(topology).Select(file => file.Text).ToArray();
        Assert.Equal(["", ""], Complaints(files));
        var again = Read(files).Created();
        Assert.Equal((500, FailbackMode.Off, 2), (again.Timing.KeepaliveMs, again.Failback.Mode, again.Groups[0].Resources.Count));
        Assert.True(again.Groups[0].Preferences[0].Score > again.Groups[0].Preferences[1].Score);
    }

    [Fact]
    public void Users_text_stays_one_value_in_an_export()
    {
        const string odd = "a\"b' c#d !e} {f ${_PWD} \\d\\ \n}\ninclude /none";
        var before = Read(Instance() + "virtual_server 192.0.2.100 80 {;protocol TCP;real_server 192.0.2.11 80 {;};}").Created();
        var check = new HealthCheck { Type = CheckType.Negotiate, Service = "http", Request = "/a#b!{c}", Receive = Regex.Escape(odd) };
        var service = before.VirtualServices[0];
        var command = new HealthCheck { Type = CheckType.Command, Command = ["/bin/echo", odd, ""] };
        var second = new RealServer { Address = "192.0.2.12", Check = command };
        var vip = (IpResource)before.Groups[0].Resources[0] with { Label = "eth0:\"\n}" };
        var file = Exporter.Keepalived(before with
        {
            Alerts = new Alerts { Mail = ["#a!{@example.net"] },
            Groups = [before.Groups[0] with { Resources = [vip], Notify = [new() { On = NotifyEvent.Start, Command = command.Command }] }],
            VirtualServices = [service with { Check = check, RealServers = [.. service.RealServers, second] }],
        })[0];
        Assert.Equal([""], Complaints([file.Text]));
        Assert.Contains(file.Unsaid, text => text.Contains("eth0:__}", StringComparison.Ordinal));
        var after = Import(file.Text).Created();
        Assert.Equal((check.Request, check.Receive), (after.VirtualServices[0].Check.Request, after.VirtualServices[0].Check.Receive));
        Assert.Equal(command.Command, after.VirtualServices[0].RealServers[1].Check!.Command);
        Assert.Equal(command.Command, after.Groups[0].Notify![0].Command);
        Assert.Equal(["#a!{@example.net"], after.Alerts.Mail);
    }

    private static ImportReport Import(string text) => Importer.Read(Fixtures.Request(Fixtures.File("keepalived.conf", text)));

    [GeneratedRegex(@"Line (?<line>\d+)\) (?<text>.*)", RegexOptions.ExplicitCapture, 1000)]
    private static partial Regex Complaint();
}
