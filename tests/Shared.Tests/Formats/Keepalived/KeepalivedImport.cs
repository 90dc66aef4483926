using System.Diagnostics;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Tests.Formats.Keepalived;

/// <summary>Imports of keepalived.conf, and keepalived's own opinion of a file.</summary>
internal static class KeepalivedImport
{
    /// <summary>An instance on eth0, in which a semicolon stands for a line break.</summary>
    public static string Instance(string lines = "", string vip = "192.0.2.100/24", string name = "WEB", int id = 51) =>
        $"vrrp_instance {name} {{;interface eth0;virtual_router_id {id};virtual_ipaddress {{;{vip};}};{lines};}};";

    /// <summary>The files of lb1, lb2 and so on, in which a semicolon stands for a line break.</summary>
    public static ImportRequest Request(params string[] files) => new()
    {
        Name = "c",
        AcceptSplitRisk = true,
        Files = [.. files.Select((text, i) => Fixtures.File($"keepalived-lb{i + 1}.conf", text.Replace(';', '\n')))],
    };

    public static ImportReport Read(params string[] files) => Importer.Read(Request(files));

    public static ImportReport Answered(this ImportRequest request, params (string Key, string Value)[] answers) =>
        Importer.Read(request with { Answers = answers.ToDictionary(StringComparer.Ordinal) });

    public static ClusterTopology Created(this ImportReport report)
    {
        Assert.Empty(report.Lines.Where(line => line.Outcome is ImportOutcome.Error).Select(line => $"{line.Text}: {line.Message}"));
        Assert.Empty(report.Problems.Where(problem => problem.Severity == "error").Select(problem => problem.Message));
        return report.Topology!;
    }

    public static IEnumerable<string> Warned(this ImportReport report) =>
        report.Lines.Where(line => line.Outcome is ImportOutcome.Warning).Select(line => line.Text.Trim());

    /// <summary>
    /// What <c>keepalived -t</c> prints for each file, on a host with eth0 and eth1. A failure without a word is its status.
    /// </summary>
    public static List<string> Complaints(IReadOnlyList<string> files)
    {
        var folder = Directory.CreateTempSubdirectory("keepalived-").FullName;
        try
        {
            foreach (var (i, text) in files.Index())
                File.WriteAllText($"{folder}/{i}.conf", text);
            const string script = "PATH=$PATH:/usr/sbin; ip link add eth0 type veth peer name eth1 || exit 1; "
                + "for f in *.conf; do keepalived -t -f $f >$f.out 2>&1 || echo status $? >>$f.out; done";
            using var check = Process.Start(
                new ProcessStartInfo("unshare", ["-n", "sh", "-c", script]) { UseShellExecute = false, WorkingDirectory = folder })!;
            check.WaitForExit();
            Assert.Equal(0, check.ExitCode);
            return [.. files.Select((_, i) => File.ReadAllText($"{folder}/{i}.conf.out"))];
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }
}
