using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Tests.Formats;

/// <summary>Imports of a few texts, with the split-brain risk accepted.</summary>
internal static class Imports
{
    public const string HaCf = "keepalive 1\ndeadtime 5\nbcast eth0\nnode lb1\nnode lb2\n";

    public static string Vrrp(int priority, string more = "") => $"vrrp_instance WEB {{\ninterface eth0\nvirtual_router_id 51\n"
        + $"priority {priority}\nvirtual_ipaddress {{\n192.0.2.100/24\n}}\n{more}\n}}\n";

    public static ImportReport Read(params (string Name, string Text)[] files) => Answered([], files);

    public static ImportReport Answered(string[] answers, params (string Name, string Text)[] files) => Importer.Read(
        Fixtures.Request(
            [.. files.Select(f => Fixtures.File(f.Name, f.Text))]) with
        { AcceptSplitRisk = true, Answers = ImportText.Answers(answers) });

    /// <summary>The topology of a report that has no error.</summary>
    public static ClusterTopology Created(this ImportReport report)
    {
        Assert.False(ImportText.HasErrors(report), string.Join('\n', report.Lines.Where(l => l.Outcome is ImportOutcome.Error)
            .Select(l => $"{l.File}:{l.Line} {l.Message}").Concat(report.Problems.Select(p => p.Message))));
        return report.Topology!;
    }

    /// <summary>The table with every server up, as ipvsadm saves it.</summary>
    public static string Table(this ClusterTopology topology) =>
        IpvsadmText.Save(IpvsCompiler.Compile(topology, topology.Groups.Select(g => g.Name), (_, _) => true));

    public static void Differs(this ImportReport report, string words) =>
        Assert.Contains(report.Differences, d => d.Message.Contains(words, StringComparison.Ordinal));
}
