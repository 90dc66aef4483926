using System.Text;
using ClusterPortal.Lab.Tests.Network;
using ClusterPortal.Lab.Tests.Pair;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Tests.Formats.Keepalived;

namespace ClusterPortal.Lab.Tests;

/// <summary>Generated virtual servers compile to the table that keepalived programs into the kernel.</summary>
[Trait("Suite", "soak")]
public sealed class KeepalivedTableTests
{
    private const string Last = "virtual_server 198.19.0.1 1 {\nprotocol TCP\nreal_server 203.0.113.1 1 {\n}\n}\n";

    /// <summary>The warnings by which an import says that its table differs.</summary>
    private static readonly string[] Announced = ["forwards to port 0", "group that has a firewall mark"];

    [Fact]
    public void Generated_services_give_the_table_that_keepalived_makes()
    {
        var services = Enumerable.Range(1, 150).Select(number => new KeepalivedGenerator(number).Service(number, checks: false))
            .Where(text => !Import(text).Lines.Any(l => Announced.Any(words => l.Message.Contains(words, StringComparison.Ordinal))))
            .ToList();
        Assert.InRange(services.Count, 100, 149);
        var file = string.Join('\n', services.Append(Last));
        var topology = Import(file).Topology!;
        var ours = Lines(IpvsCompiler.Compile(topology, topology.Groups.Select(group => group.Name), (_, _) => true));
        using var network = new LabNetwork(("lb", ["192.0.2.1/24"], []));
        using var keepalived = new Keepalived(network["lb"], file);
        var theirs = new HashSet<string>(StringComparer.Ordinal);
        Wait.Until(
            () => (theirs = Lines(network["lb"].Kernel.Ipvs.Read().Table))
                .Any(line => line.StartsWith("-a -t 198.19.", StringComparison.Ordinal)),
            "keepalived has added the last service");
        string[] differences = [.. ours.Except(theirs, StringComparer.Ordinal).Select(line => line + " (import)"),
            .. theirs.Except(ours, StringComparer.Ordinal).Select(line => line + " (keepalived)")];
        Assert.True(differences.Length == 0, string.Join('\n', differences.Order(StringComparer.Ordinal)));
    }

    private static ImportReport Import(string file) =>
        Importer.Read(new ImportRequest { Name = "c", Files = [new("keepalived.conf", Encoding.UTF8.GetBytes(file))] });

    private static HashSet<string> Lines(IpvsTable table) =>
        new(IpvsadmText.Save(table, thresholds: true).Split('\n'), StringComparer.Ordinal);
}
