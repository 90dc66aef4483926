using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Tests.Formats;

/// <summary>Golden/ldirectord-directives.md says of each directive what becomes of it: here every row is imported.</summary>
public class LdirectordTableTests
{
    /// <summary>The parser of ldirectord 4.12.0.</summary>
    private const string Directives =
        "checktimeout negotiatetimeout checkinterval checkcount failurecount autoreload callback fallback fallback6 fallbackcommand logfile emailalert emailalertfrom emailalertfreq "
        + "emailalertstatus smtp execute supervised fork quiescent readdquiescent cleanstop maintenancedir connecttimeout timeout virtual virtual6 real real6 checktype service "
        + "checkcommand checkport request receive httpmethod virtualhost login passwd database secret load scheduler schedflags persistent netmask protocol ops monitorfile servicename comment";

    private const string Service = "/virtualServices/http/";

    /// <summary>One or more for each directive; what stands before a semicolon only sets the scene.</summary>
    private static readonly string[] Examples =
    [
        "virtual=10.0.0.2:443", "virtual=7", "virtual6=[2001:db8::1]:80",
        "real=10.0.0.12:80 masq 5", "real=10.0.0.12->10.0.0.13:80 gate",
            "real=10.0.0.12:80 gate 1 \"/alive\", \"ok\" l:700 u:900", "virtual6=[2001:db8::1]:80; real6=[2001:db8::2]:80 gate",
        "checktype=connect", "checktype=ping", "checktype=5", "checktype=external; checkcommand=\"/usr/bin/probe -x\"", "checktype=external-perl", "checktype=on", "checktype=off",
        "service=smtp", "service=oracle", "service=none", "checkport=8080", "request=\"alive.html\"", "receive=\"ok\"", "httpmethod=HEAD", "virtualhost=www.example.net",
        "login=probe", "login=probe; passwd=geheim", "service=mysql; database=shop",
        "service=radius; secret=geheim",
        "checktype=connect; checktimeout=3", "negotiatetimeout=7", "checkinterval=4", "failurecount=3", "checktype=ping; checkcount=3",
        "scheduler=wlc", "scheduler=sh; schedflags=sh-port", "persistent=600", "persistent=600; netmask=255.255.255.0", "protocol=udp", "protocol=udp; ops=yes",
        "quiescent=yes", "readdquiescent=no", "fallback=127.0.0.1:80 gate", "virtual6=[2001:db8::1]:80; fallback6=[::1]:80", "fallbackcommand=\"/usr/bin/alarm\"", "maintenancedir=/etc/ldirectord/off",
        "emailalert=\"ops@example.net\"", "emailalertfrom=lvs@example.net", "emailalertfreq=3600", "emailalertstatus=running", "smtp=mail.example.net",
        "servicename=shop", "comment=\"The shop\"", "logfile=\"local0\"", "monitorfile=\"/var/log/shop\"",
        "autoreload=yes", "callback=\"/usr/bin/copy\"", "execute=second.cf", "supervised=yes", "fork=yes", "cleanstop=no", "load=1", "timeout=3", "connecttimeout=3",
    ];

    [Fact]
    public void The_documented_table_is_what_happens()
    {
        var table = string.Concat(Examples.Select(Row));
        var page = Path.Combine(Fixtures.Repository, "tests", "Shared.Tests", "Golden", "ldirectord-directives.md");
        if (Environment.GetEnvironmentVariable("UPDATE_GOLDEN") == "1")
            File.WriteAllText(page, File.ReadAllText(page).Split("|---|---|---|\n")[0] + "|---|---|---|\n" + table);
        var documented = File.ReadAllText(page);
        Assert.True(documented.Contains("|---|---|---|\n" + table, StringComparison.Ordinal), $"{page} needs this table:\n{table}");
    }

    [Fact]
    public void Every_directive_has_a_row() =>
        Assert.Empty(Directives.Split(' ').Except(Examples.Select(e => e.Split("; ")[^1].Split('=')[0])));

    [Fact]
    public void The_manual_lists_every_directive()
    {
        var listed = File.ReadLines(Path.Combine(Fixtures.Repository, "docs", "guides", "heartbeat.md"))
            .SkipWhile(line => line is not "## ldirectord").Where(line => line.StartsWith("| `", StringComparison.Ordinal))
            .SelectMany(row => row.Split('|')[1].Split('`'));
        Assert.Empty(Directives.Split(' ').Except(listed, StringComparer.Ordinal));
    }

    private static string Row(string example)
    {
        var lines = example.Split("; ");
        var report = Import(lines);
        var becomes = report.Topology is { } topology ? string.Join("<br>", TopologyDiff.Compute(Import(lines[..^1]).Topology, topology).Select(Shown)) : "refused";
        return $"| `{example}` | {becomes} | {report.Lines[^1].Message} |\n";
    }

    private static ImportReport Import(string[] lines) =>
        Importer.Read(Fixtures.Request(Fixtures.File("ldirectord.cf", $"virtual=10.0.0.1:80\n\treal=10.0.0.11:80 gate\n{string.Concat(lines.Select(l => (l.Split('=')[0] is "virtual" or "virtual6" ? "" : "\t") + l + "\n"))}")));

    /// <summary>From the service on, and without what would fill the page.</summary>
    private static string Shown(TopologyChange change)
    {
        var place = change.Pointer.StartsWith(Service, StringComparison.Ordinal) ? change.Pointer[Service.Length..] : change.Pointer[1..];
        return $"`{place.Replace("~1", "/", StringComparison.Ordinal)}{(change.After is { Length: < 80 } after ? ": " + after : "")}`";
    }
}
