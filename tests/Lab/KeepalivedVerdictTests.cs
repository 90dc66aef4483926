using System.Text;
using ClusterPortal.Lab.Tests.Network;
using ClusterPortal.Lab.Tests.Pair;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Lab.Tests;

/// <summary>
/// keepalived and a director read the same file and check the same web server: their kernels must end with the same table.
/// </summary>
[Trait("Suite", "soak")]
public sealed class KeepalivedVerdictTests
{
    private const string Web = "connect_ip 192.168.2.252\n";

    /// <summary>The page says "test Page" with status 200. Each server has the weight 5, and null is out.</summary>
    private static readonly (string Checker, uint? Weight)[] Cases =
    [
        (Http("status_code 302 200-204"), 5), (Http("status_code 302 401"), null),
        (Http("regex Page\nregex_no_match"), null), (Http("regex MAINTENANCE\nregex_no_match"), 5),
        (Http("regex PAGE"), null), (Http("regex PAGE\nregex_options caseless"), 5), (Http("regex web[[:digit:]]"), 5),
        ($"TCP_CHECK {{\n{Web}}}", 5), ($"TCP_CHECK {{\n{Web}connect_port 81\n}}", null),
        (Script(12, "misc_dynamic"), 10), (Script(2, "misc_dynamic"), 0), (Script(1, "misc_dynamic"), null), (Script(12, ""), null),
    ];

    [Fact]
    public void An_imported_file_gives_the_table_that_keepalived_makes()
    {
        var servers = Cases.Select((c, i) => $"real_server 10.9.0.{i + 1} 80 {{\nweight 5\n{c.Checker}\n}}\n");
        var file =
            $"virtual_server 10.9.9.9 80 "
            + $"{{\ndelay_loop 3\nwarmup 0\nretry 0\nlvs_sched wrr\nlvs_method DR\nprotocol TCP\n{string.Concat(servers)}}}\n";
        var expected = string.Join(' ', Cases.Index().Where(c => c.Item.Weight is not null).Select(c => $"{c.Index + 1}={c.Item.Weight}"));
        var topology = Importer.Read(new ImportRequest { Name = "c", Files = [new("keepalived.conf", Encoding.UTF8.GetBytes(file))] })
            .Topology!;
        using var network = new PairNetwork();
        using var keepalived = new Keepalived(network.Hosts[PairNetwork.Master], file);
        using var agent =
            new PairAgents(network, topology with { Nodes = [new Node { Name = PairNetwork.Backup, Roles = [NodeRole.Director] }] });
        foreach (var host in (string[])[PairNetwork.Master, PairNetwork.Backup])
            agent.Until(() => Table(network.Hosts[host]) == expected, $"the table of {host} is {expected}");
    }

    private static string Http(string lines) => $"HTTP_GET {{\n{Web}url {{\npath /\n{lines}\n}}\n}}";

    private static string Script(int code, string line) => $"MISC_CHECK {{\nmisc_path \"/bin/sh -c 'exit {code}'\"\n{line}\n}}";

    private static string Table(LabHost host) => string.Join(' ', host.Services().SelectMany(s => s.Destinations)
        .Select(d => (Number: d.Key.Address.GetAddressBytes()[3], d.Weight)).Order().Select(d => $"{d.Number}={d.Weight}"));
}
