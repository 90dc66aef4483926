using ClusterPortal.Shared.Formats;
using ClusterPortal.Shared.Tests.Topology;
using ClusterPortal.Shared.Topology;
using static ClusterPortal.Shared.Tests.Formats.Imports;

namespace ClusterPortal.Shared.Tests.Formats;

public class IdleTimeoutTests
{
    private const string Rules = "-A -t 192.0.2.100:80 -s rr\n-a -t 192.0.2.100:80 -r 192.0.2.21 -g\n";
    private const string VirtualServer = "virtual_server 192.0.2.100 80 {\nprotocol TCP\nreal_server 192.0.2.21 80 {\n}\n}\n";

    private static readonly IdleTimeouts Long = new() { TcpSeconds = 7200, UdpSeconds = 30 };

    [Theory]
    [InlineData("ipvsadm.rules", Rules + "--set 7200 0 30\n")]
    [InlineData("ipvsadm.rules", "--set 60 0 30\n--set 7200 0 0\n" + Rules)]
    [InlineData("lvs.sh", "#!/bin/sh\nT=7200\nipvsadm --set $T 0 30\nipvsadm -A -t 192.0.2.100:80 -s rr\n")]
    public void Rules_and_scripts_bring_their_timeouts(string name, string text) =>
        Assert.Equal(Long, Director(Read(("ha.cf", HaCf), (name, text)).Created()).Timeouts);

    [Theory]
    [InlineData("tcp 7200 udp 30")]
    [InlineData("udp 30 tcpfin 0 tcp 7200")]
    [InlineData("tcp 7200 tcpfin soon udp 30 sctp")]
    public void Keepalived_brings_its_valid_timeouts(string options) =>
        Assert.Equal(Long, Director(Read(("keepalived.conf", Globals(options) + Vrrp(100) + VirtualServer)).Created()).Timeouts);

    [Fact]
    public void No_value_that_the_predecessor_accepted_stops_the_import()
    {
        Assert.Null(Director(Read(("ha.cf", HaCf), ("ipvsadm.rules", Rules + "--set 0 0 0\n")).Created()).Timeouts);

        var month = Read(("ha.cf", HaCf), ("ipvsadm.rules", Rules + "--set 2678400 0 0\n"));
        Assert.Equal(2_147_483, Director(month.Created()).Timeouts?.TcpSeconds);
        month.Differs("is shortened");

        var withoutServices = Read(("keepalived.conf", Globals("tcp 7200") + Vrrp(100)));
        Assert.Empty(withoutServices.Created().Groups[0].Resources.OfType<DirectorResource>());
        withoutServices.Differs("timeouts are not imported");
    }

    [Fact]
    public void The_exports_write_the_timeouts_or_name_them()
    {
        var topology = With(Long);
        Assert.Contains("\n--set 7200 0 30\n", Exporter.Ipvsadm(topology)[0].Text, StringComparison.Ordinal);
        Assert.Contains("    lvs_timeouts tcp 7200 udp 30\n", Exporter.Keepalived(topology)[0].Text, StringComparison.Ordinal);
        Assert.Contains("The idle timeouts: run ipvsadm --set at boot.", Exporter.Ldirectord(topology)[0].Unsaid);
    }

    [Fact]
    public void Only_what_is_set_is_in_the_json()
    {
        Assert.DoesNotContain("timeouts", CanonicalJson.Write(Samples.Pair), StringComparison.Ordinal);
        Assert.Contains("\"timeouts\":{\"tcpSeconds\":7200,\"udpSeconds\":30}", CanonicalJson.Write(With(Long)), StringComparison.Ordinal);
    }

    [Fact]
    public void The_shorter_of_two_values_gets_a_warning_and_zero_an_error()
    {
        var other = new DirectorResource { Name = "other", Timeouts = new IdleTimeouts { TcpSeconds = 60, TcpFinSeconds = 0 } };
        var topology = With(Long);
        topology = topology with
        {
            Groups = [.. topology.Groups, new Group { Name = "other", Resources = [other] }],
            VirtualServices = [Samples.Service, Samples.Service with { Name = "second", Group = "other", Address = "192.168.2.9" }],
        };
        Assert.Equal(["error /groups/1/resources/0/timeouts/tcpFinSeconds", "warning /groups/1/resources/0/timeouts/tcpSeconds"],
            TopologyRules.Check(topology).Where(p => p.Pointer.Contains("/timeouts/", StringComparison.Ordinal))
                .Select(p => $"{p.Severity} {p.Pointer}").Order(StringComparer.Ordinal));
    }

    private static string Globals(string options) => $"global_defs {{\nlvs_timeouts {options}\n}}\n";

    private static DirectorResource Director(ClusterTopology topology) =>
        topology.Groups.SelectMany(group => group.Resources).OfType<DirectorResource>().Single();

    private static ClusterTopology With(IdleTimeouts timeouts)
    {
        var group = Samples.Pair.Groups[0];
        Resource[] resources = [group.Resources[0], Director(Samples.Pair) with { Timeouts = timeouts }];
        return Samples.Pair with { Groups = [group with { Resources = resources }] };
    }
}
