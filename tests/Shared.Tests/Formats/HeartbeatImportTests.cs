using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using static ClusterPortal.Shared.Tests.Formats.Imports;

namespace ClusterPortal.Shared.Tests.Formats;

public class HeartbeatImportTests
{
    private const string Nodes = "node lb1 lb2\n";
    private const string Disk = "lb1 192.0.2.9 drbddisk::r0 Filesystem::/dev/drbd0::/data::ext4 mysql\n";

    [Fact]
    public void A_service_without_a_disk_is_taken_over_after_the_timeout_and_restarts_in_place_first()
    {
        var report = Read(("ha.cf", HaCf), ("haresources", "LB1 IPaddr::192.0.2.9/eth0 nginx killnfsd\n"));
        var group = report.Created().Groups[0];
        Assert.Equal((TakeoverPolicy.Timeout, 3, 600_000), (group.Takeover, group.MigrationThreshold, group.FailureTimeoutMs));
        Assert.Equal([(true, 10_000), (true, 0)], group.Resources.OfType<LsbResource>()
            .Select(s => (s.StatusWords is true, s.MonitorIntervalMs)));
        Assert.Equal(FailbackMode.On, report.Created().Failback.Mode);
        Assert.Empty(report.Questions);
    }

    [Theory]
    [InlineData("start) mount /srv; status=$? ;;\n*) echo Usage: $0 status; exit $status ;;", 0)]
    [InlineData("status|monitor) echo running ;;", 10_000)]
    public void The_script_tells_whether_it_can_be_monitored(string cases, int intervalMs)
    {
        (string, string)[] files = [("ha.cf", HaCf), ("haresources", "lb1 192.0.2.9 mounts\n")];
        Read(files).Differs("on the owner: mounts.");
        var report = Read([.. files, ("resource.d/mounts", $"#!/bin/sh\ncase $1 in\n{cases}\nesac\n")]);
        Assert.Equal(intervalMs, report.Created().Groups[0].Resources[1].MonitorIntervalMs);
        Assert.DoesNotContain(report.Notes, note => note.Word == "scripts-unseen");
    }

    [Theory]
    [InlineData("", Disk)]
    [InlineData("stonith_host * apcmaster 192.0.2.7 a b\n", "lb1 192.0.2.9 nginx\n")]
    public void With_a_disk_or_former_fencing_only_the_user_chooses_the_timeout(string stonith, string line)
    {
        (string, string)[] files = [("ha.cf", HaCf + stonith), ("haresources", line)];
        var report = Read(files);
        Assert.Null(report.Created().Groups[0].Takeover);
        report.Differs("stays down");
        var key = Assert.Single(report.Questions).Key;
        Assert.Equal(TakeoverPolicy.Timeout, Answered([key + "=timeout"], files).Created().Groups[0].Takeover);
        Assert.Contains(Answered([key + "=soon"], files).Problems, p => p is { Code: "answer-invalid", Severity: "error" });
        Assert.Contains(Answered(["takeover.other=timeout"], files).Problems, p => p is { Code: "answer-unused", Severity: "warning" });
    }

    [Fact]
    public void The_ucast_lines_of_both_nodes_make_one_path()
    {
        var topology = Read(
            ("lb1/ha.cf", Nodes + "ucast eth1 198.51.100.2\n"), ("lb1/haresources", "lb1 192.0.2.9\n"),
            ("ha.cf.lb2", Nodes + "ucast ens4 198.51.100.1\n"), ("lb2/haresources", "# same\nlb1   192.0.2.9\n")).Created();
        Assert.Equal(PathKind.Unicast, Assert.Single(topology.Paths).Kind);
        Assert.Equal(["198.51.100.1", "198.51.100.2"], topology.Nodes.Select(n => n.Addresses[0].Address));
        Assert.Single(topology.Groups);
    }

    [Fact]
    public void With_one_nodes_file_the_missing_address_is_asked_for()
    {
        (string, string)[] files = [("haresources", "lb1 192.0.2.9/24\n"), ("lb1/ha.cf", Nodes + "ucast eth1 198.51.100.2\n")];
        var open = Read(files);
        Assert.Equal(PathKind.Broadcast, Assert.Single(open.Created().Paths).Kind);
        open.Differs("will be broadcast");
        Assert.Contains(open.Questions, q => q is { Key: "address.lb1", Kind: ImportQuestionKind.Address });
        var answered = Answered(["address.lb1=198.51.100.1"], files);
        Assert.Equal(["198.51.100.1", "198.51.100.2"], answered.Created().Nodes.Select(n => n.Addresses[0].Address));
        Assert.Empty(answered.Differences);
    }

    [Fact]
    public void Each_node_keeps_its_interface()
    {
        var topology = Read(("lb1/ha.cf", Nodes + "bcast eth1\n"), ("lb2/ha.cf", Nodes + "bcast ens4\n")).Created();
        Assert.Equal("eth1", Assert.Single(topology.Paths).Interface);
        Assert.Equal("ens4", topology.Nodes[1].Interfaces!["eth1"]);
    }

    [Theory]
    [InlineData("watchdog /dev/watchdog")]
    [InlineData("stonith wti_nps /etc/ha.d/wti")]
    [InlineData("respawn root /usr/local/bin/watcher")]
    [InlineData("ping gateway")]
    [InlineData("initdead 2")]
    [InlineData("node lb1 //主节点")]
    public void A_loss_is_a_warning_and_a_difference(string line)
    {
        var report = Read(("haresources", "lb1 192.0.2.9/24\n"), ("ha.cf", HaCf + line));
        Assert.Equal(2, report.Created().Nodes.Count);
        Assert.Equal(ImportOutcome.Warning, report.Lines[^1].Outcome);
        Assert.Equal(["ha.cf:6"], report.Differences[0].Places);
    }

    [Fact]
    public void The_sync_daemon_and_a_firewall_mark_go_with_the_group_that_ran_them()
    {
        var topology = Read(
            ("ha.cf", HaCf),
                ("haresources", "lb1 192.0.2.8 ldirectord::www\nlb2 192.0.2.9 LVSSyncDaemonSwap::master::eth1 ldirectord::mail\n"),
            ("conf/www", "virtual=192.0.2.8:80\n\treal=192.0.2.11:80 gate\n"), ("conf/mail", "virtual=7\n\treal=192.0.2.12 gate\n"))
                .Created();
        Assert.Equal(["vip-192.0.2.8", "vip-192.0.2.9"], topology.VirtualServices.Select(s => s.Group));
        Assert.Equal("eth1", Assert.IsType<DirectorResource>(topology.Groups[1].Resources[^1]).SyncDaemon!.Interface);
    }

    [Theory]
    [InlineData("53", "real=10.0.0.2:53 gate\n\tchecktype=connect", CheckType.Ping, null, 3_000)]
    [InlineData("8080", "real=10.0.0.2:8080 gate", CheckType.On, null, 5_000)]
    [InlineData("80", "real=10.0.0.2:81 gate", CheckType.Negotiate, 81, 3_000)]
    [InlineData("8080", "real=10.0.0.2 gate\n\tservice=http", CheckType.Negotiate, 80, 3_000)]
    [InlineData("80", "real=10.0.0.2:80 gate\n\tchecktype=connect\n\tnegotiatetimeout=9", CheckType.Connect, null, 9_000)]
    public void Checks_are_those_that_ldirectord_makes(string port, string lines, CheckType type, int? asked, int timeout)
    {
        var service = Read(("ldirectord.cf", $"checktimeout=3\nvirtual=10.0.0.1:{port}\n\t{lines}\n")).Created().VirtualServices[0];
        var check = service.RealServers[0].Check ?? service.Check;
        Assert.Equal((type, asked, timeout), (check.Type, check.Port, check.TimeoutMs));
    }

    [Fact]
    public void One_port_may_be_served_over_tcp_and_udp()
    {
        const string dns = "virtual=10.0.0.1:53\n\treal=10.0.0.2:53 gate 2 l:5 u:9\n\tscheduler=rr //轮询\n\tprotocol=";
        var services = Read(("ldirectord.cf", $"{dns}tcp\n{dns}udp\n")).Created().VirtualServices;
        Assert.Equal(["Tcp rr 5 9", "Udp rr 5 9"],
            services.Select(s => $"{s.Protocol} {s.Scheduler} {s.RealServers[0].LowerThreshold} {s.RealServers[0].UpperThreshold}"));
        Assert.Null(Read(("ldirectord.cf", $"{dns}udp\n{dns}udp\n")).Topology);
    }
}
