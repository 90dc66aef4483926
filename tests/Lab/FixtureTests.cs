using System.Runtime.CompilerServices;
using ClusterPortal.Lab.Tests.Directing;
using ClusterPortal.Lab.Tests.Network;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Lab.Tests;

/// <summary>Configurations of the predecessors, imported as they are, with traffic in the networks they describe.</summary>
public sealed class FixtureTests
{
    [Theory]
    [InlineData("lvs-dr-pair", "192.168.2.254", 80, "192.168.2.250 192.168.2.251 192.168.2.252 192.168.2.253")]
    [InlineData("lvs-dr-redhat", "192.168.7.110", 23, "192.168.7.11 192.168.7.12")]
    [InlineData("lvs-dr-nfs", "192.168.10.10", 80, "192.168.10.101 192.168.10.102")]
    [InlineData("lvs-nat", "192.168.10.100", 80, "192.168.20.101 192.168.20.102")]
    public async Task An_imported_configuration_carries_traffic(string fixture, string vip, int port, string servers)
    {
        var reals = servers.Split(' ');
        var outside = vip[..vip.LastIndexOf('.')];
        var inside = reals[0][..reals[0].LastIndexOf('.')];
        var routed = inside != outside;
        // The director of the pair is one of its servers.
        var director = fixture == "lvs-dr-pair" ? reals[0] : outside + ".9";
        using var network = new LabNetwork(
        [
            ("director", [director + "/24"], routed ? [inside + ".9/24"] : []),
            .. reals.Where(r => r != director).Select(r => (r, routed ? [] : new[] { r + "/24" }, routed ? new[] { r + "/24" } : [])),
            ("client", [outside + ".77/24"], []),
        ]);
        var topology = Import(fixture);
        var folder = Directory.CreateTempSubdirectory("cplab-").FullName;
        var agents = new List<DirectorRun>();
        try
        {
            foreach (var name in (string[])["director", .. reals.Where(r => r != director)])
            {
                network[name].Serve(port);
                agents.Add(new DirectorRun(network[name], Path.Combine(folder, name)));
                agents[^1].Director.Follow(topology with { Nodes = [.. reals.Append("director").Select(n => new Node { Name = n, Roles = [n == "director" ? NodeRole.Director : NodeRole.RealServer] })] });
                // A single director of masquerading has an address inside that the servers are told as their gateway, by hand as ever.
                if (routed && name != "director")
                    Tool.Ip(network[name].Namespace, [$"route add default via {inside}.9"]);
            }

            agents[0].Hold(vip, held: true);
            foreach (var group in topology.Groups)
                agents[0].Director.Directing(group.Name, running: true);
            var expected = reals.Select(r => r == director ? "director" : r).ToHashSet(StringComparer.Ordinal);
            Wait.Until(() => network["client"].Ask(vip, port, reals.Length * 2).ToHashSet(StringComparer.Ordinal).SetEquals(expected), $"all of {servers} answer for {vip}:{port}");
            Assert.Equal([network["director"].Hardware], network["client"].WhoHas(vip));
        }
        finally
        {
            foreach (var agent in agents)
                await agent.DisposeAsync();
            Directory.Delete(folder, recursive: true);
        }
    }

    private static ClusterTopology Import(string fixture, [CallerFilePath] string here = "")
    {
        var files = Directory.GetFiles(Path.Combine(Path.GetDirectoryName(here)!, "..", "Shared.Tests", "Fixtures", fixture)).Order(StringComparer.Ordinal);
        var report = Importer.Read(new ImportRequest { Name = fixture, AcceptSplitRisk = true, Files = [.. files.Select(f => new ImportFile(Path.GetFileName(f), File.ReadAllBytes(f)))] });
        var topology = report.Topology ?? throw new InvalidOperationException(string.Join('\n', report.Problems.Select(p => p.Message).Concat(report.Lines.Where(l => l.Outcome == ImportOutcome.Error).Select(l => l.Message))));
        // Pages are not what is tried here.
        return topology with { VirtualServices = [.. topology.VirtualServices.Select(s => s with { Check = new HealthCheck { Type = CheckType.On } })] };
    }
}
