using System.Text.Json;
using System.Xml.Linq;

namespace ClusterPortal.Shared.Tests.Formats;

/// <summary>The real pcs runs a script on a file. The script, that CIB and what pcs prints of it must give the same groups.</summary>
[Trait("Suite", "extended")]
public class PcsOracleTests
{
    private static readonly string[] Resources =
    [
        "resource create a ocf:heartbeat:IPaddr2 ip=192.0.2.100 cidr_netmask=24 op monitor interval=7s timeout=9s --group g",
        "resource create b ocf:heartbeat:Dummy 'state=/run/a b' meta resource-stickiness=5",
        "resource create c ocf:heartbeat:apache op start timeout=33 clone interleave=true",
    ];

    /// <summary>A script takes one command of each row.</summary>
    private static readonly string[][] Changes =
    [
        ["resource update a cidr_netmask=25 op monitor interval=3s", "resource update a op monitor timeout=4s",
            "resource op remove c stop"],
        ["constraint location b prefers n1=30 n2", "constraint location b avoids n2", "constraint location g rule score=9 '#uname' eq n2"],
        ["constraint order c-clone then b kind=Optional", "constraint order set c-clone b g", "constraint order stop g then stop b"],
        ["constraint colocation add b with c-clone", "constraint colocation add g with b -INFINITY", "constraint colocation set b g"],
        ["resource disable b", "resource meta g is-managed=false", "resource defaults update resource-stickiness=7"],
        ["resource clone b", "resource delete b", "resource group add g b --before a"],
    ];

    public static TheoryData<int> Seeds => [.. Enumerable.Range(0, 9)];

    [Fact]
    public Task A_script_gives_what_pcs_makes_of_it() => CompareAsync(Changes.Select(row => row[0]));

    [Theory]
    [Trait("Suite", "soak")]
    [MemberData(nameof(Seeds))]
    public Task Seeded_scripts_give_what_pcs_makes_of_them(int seed)
    {
        var random = new Random(seed);
        return CompareAsync(Changes.Select(row => row[random.Next(row.Length)]));
    }

    [Theory]
    [InlineData(40)]
    [InlineData(57)]
    [InlineData(80)]
    public async Task A_listing_from_a_terminal_gives_what_its_CIB_gives(int columns)
    {
        using var shell = new ScratchShell();
        var cib = CibMutants.Cib("""
            <group id="g"><primitive id="the-share-for-all-home-directories" class="ocf" provider="heartbeat" type="exportfs">
            <instance_attributes id="the-share-for-all-home-directories-instance_attributes">
            <nvpair name="directory" value="/srv/by-id/scsi-36001405abcdef0123456789abcdef0123456789abcdef0123456789abcdef-part1"/>
            <nvpair name="clientspec" value="a.rather.long.host.name.that.fits.only.without.indentation.example"/>
            <nvpair name="options" value="rw,sync,no_root_squash,no_subtree_check,mountpoint,crossmnt,insecure_locks,sec=krb5p"/>
            <nvpair name="password" value="a b c hunter2 d e f hunter2 g h i hunter2 j k l hunter2 m n o hunter2 p q r hunter2 s t"/>
            </instance_attributes><operations>
            <op id="the-share-for-all-home-directories-monitor-interval-7s" name="monitor" interval="7s" on-fail="block"/>
            </operations></primitive></group>
            """, "");
        cib.Descendants("primitive").Where(p => (string?)p.Attribute("type") is not "exportfs").Remove();
        shell["cib"] = cib.ToString();
        Assert.True(await shell.RunAsync($"COLUMNS={columns} script -qec 'pcs -f cib resource config' /dev/null"), shell["log"]);
        Assert.InRange(shell["log"].Split('\n').Max(line => line.TrimEnd().Length), 1, columns);
        Assert.Equal(Groups(shell["cib"]), Groups(shell["log"]));
        Assert.DoesNotContain("hunter2", string.Concat(PacemakerImport.File("text", shell["log"]).Report.Lines), StringComparison.Ordinal);
    }

    private static async Task CompareAsync(IEnumerable<string> changes)
    {
        var script = string.Concat(Resources.Concat(changes).Select(command => $"pcs -f cib {command}\n"));
        const string Print = "{ pcs -f cib resource config; pcs -f cib constraint config --full; "
            + "echo Resources Defaults:; pcs -f cib resource defaults; } >listing; "
            + "pcs -f cib resource config --output-format=cmd >commands";
        using var shell = new ScratchShell();
        Assert.True(await shell.RunAsync("cibadmin --empty >cib\n" + script + Print), script + shell["log"]);
        var constraints = "Location Constraints:" + shell["listing"].Split("Location Constraints:")[1];
        var expected = Groups(shell["cib"]);
        foreach (var text in (string[])[script, shell["listing"], $"==> a <==\n{shell["commands"]}\n==> b <==\n{constraints}"])
            Assert.True(expected == Groups(text), $"{text}\n{expected}\n{Groups(text)}");
    }

    private static string Groups(string text) => JsonSerializer.Serialize(
        new PacemakerImport([Fixtures.File("pasted", text)], ("nodes", "n1 n2")).Topology.Groups
            .OrderBy(g => g.Name, StringComparer.Ordinal));
}
