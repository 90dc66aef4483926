using System.Diagnostics;
using System.Text.Json;

namespace ClusterPortal.Shared.Tests.Formats;

/// <summary>The real pcs runs a script on a file. The script, that CIB and what pcs prints of it must give the same groups.</summary>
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

    private static async Task CompareAsync(IEnumerable<string> changes)
    {
        var script = string.Concat(Resources.Concat(changes).Select(command => $"pcs -f cib {command}\n"));
        var folder = Directory.CreateTempSubdirectory("pcs").FullName;
        try
        {
            const string Begin = "exec >log 2>&1; cibadmin --empty >cib\n";
            const string Print = "{ pcs -f cib resource config; pcs -f cib constraint config --full; "
                + "echo Resources Defaults:; pcs -f cib resource defaults; } >listing; "
                + "pcs -f cib resource config --output-format=cmd >commands";
            using var pcs = Process.Start(new ProcessStartInfo("timeout", ["600", "sh", "-ec", Begin + script + Print])
            {
                UseShellExecute = false,
                WorkingDirectory = folder,
            })!;
            await pcs.WaitForExitAsync();
            string Read(string name) => File.ReadAllText(Path.Combine(folder, name));
            Assert.True(pcs.ExitCode == 0, script + Read("log"));
            var constraints = "Location Constraints:" + Read("listing").Split("Location Constraints:")[1];
            var expected = Groups(Read("cib"));
            foreach (var text in (string[])[script, Read("listing"), $"==> a <==\n{Read("commands")}\n==> b <==\n{constraints}"])
                Assert.True(expected == Groups(text), $"{text}\n{expected}\n{Groups(text)}");
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    private static string Groups(string text) => JsonSerializer.Serialize(
        new PacemakerImport([Fixtures.File("pasted", text)], ("nodes", "n1 n2")).Topology.Groups
            .OrderBy(g => g.Name, StringComparer.Ordinal));
}
