using static ClusterPortal.Shared.Tests.Formats.Imports;

namespace ClusterPortal.Shared.Tests.Formats;

/// <summary>Differences that follow from what the files leave out.</summary>
public class ImportDifferenceTests
{
    [Theory]
    [InlineData("haresources", "lb1 192.0.2.9", "/24")]
    [InlineData("crm.txt", "primitive v IPaddr2 params ip=192.0.2.9", " cidr_netmask=24")]
    [InlineData("crm.txt", "primitive v IPv6addr params ipv6addr=2001:db8::9", " cidr_netmask=64")]
    public void A_prefix_length_that_the_node_looked_up_is_named(string name, string text, string prefix)
    {
        Read(("ha.cf", HaCf), (name, text)).Differs("no prefix length");
        Assert.DoesNotContain(Read(("ha.cf", HaCf), (name, text + prefix)).Notes, n => n.Word is "host-prefix");
        var vrrp = Vrrp(100).Replace("/24", "", StringComparison.Ordinal);
        Assert.DoesNotContain(Read(("keepalived.conf", vrrp)).Notes, n => n.Word is "host-prefix");
    }

    [Theory]
    [InlineData("pcs config")]
    [InlineData("[first node]$ sudo pcs config show")]
    public void The_command_above_a_pcs_listing_is_skipped(string command)
    {
        var report = Imports.Read(("cluster.txt",
            command + "\nCorosync Nodes:\n a b\nResources:\n Resource: d (class=ocf provider=heartbeat type=Dummy)\n"));
        Assert.DoesNotContain(report.Lines, line => line.Outcome == Contracts.ImportOutcome.Error);
        Assert.Equal("d", Assert.Single(report.Topology!.Groups).Name);
    }

    [Fact]
    public void Priority_255_turns_the_weight_of_a_sync_group_into_a_fault()
    {
        static string Instance(int id) =>
            $"vrrp_instance I{id} {{\ninterface eth0\nvirtual_router_id {id}\npriority 255\nvirtual_ipaddress {{\n192.0.2.{id}\n}}\n}}\n";
        var report = Imports.Read(("keepalived.conf",
            Instance(1) + Instance(2) + "vrrp_sync_group G {\ngroup {\nI1\nI2\n}\ntrack_interface {\neth2 weight -10\n}\n}\n"));
        Assert.Equal(0, Assert.Single(report.Created().Groups[0].Conditions!).Weight);
    }

    [Fact]
    public void A_sync_daemon_without_a_director_is_named()
    {
        var file = ("keepalived.conf", Vrrp(100, "lvs_sync_daemon_interface eth3"));
        var report = Read(file);
        report.Differs("sync daemon on eth3 is not imported");
        Assert.DoesNotContain(report.Lines, l => l.Message.Contains("are synchronised", StringComparison.Ordinal));
        Assert.Contains(Read(file, ("ipvsadm.rules", "-A -t 192.0.2.100:80\n")).Lines,
            l => l.Message.Contains("are synchronised", StringComparison.Ordinal));
        Read(("ipvsadm.rules", "--start-daemon master --mcast-interface eth4\n")).Differs("sync daemon on eth4 is not imported");
    }

    [Fact]
    public void Only_a_cloned_address_was_shared()
    {
        const string Address = "node a\nnode b\nprimitive v IPaddr2 params ip=192.0.2.9 clusterip_hash=sourceip\n";
        Read(("crm.txt", Address + "clone c v\n")).Differs("not shared");
        Assert.DoesNotContain(Read(("crm.txt", Address)).Differences, d => d.Message.Contains("not shared", StringComparison.Ordinal));
    }
}
