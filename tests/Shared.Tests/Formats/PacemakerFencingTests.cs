using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Tests.Formats;

public class PacemakerFencingTests
{
    [Theory]
    [InlineData("fence_ipmilan", "", FenceAction.Reboot)]
    [InlineData("fence_ipmilan", "action=reboot", FenceAction.Reboot)]
    [InlineData("fence_ipmilan", "action=off", FenceAction.Off)]
    [InlineData("fence_ipmilan", "option=\"OFF\"", FenceAction.Off)]
    [InlineData("fence_ipmilan", "action=off pcmk_reboot_action=reboot", FenceAction.Reboot)]
    [InlineData("fence_ipmilan", "action=reboot pcmk_reboot_action=off", FenceAction.Off)]
    [InlineData("fence_ipmilan", "meta provides=unfencing", FenceAction.Off)]
    [InlineData("fence_ipmilan", "action=reboot\nproperty cib-bootstrap-options: stonith-action=poweroff", FenceAction.Off)]
    [InlineData("fence_ipmilan", "\nproperty stonith-action=off", FenceAction.Off)]
    [InlineData("fence_ipmilan", "\nproperty $id=options stonith-action=reboot", FenceAction.Reboot)]
    [InlineData("fence_brocade", "action=reboot", FenceAction.Off)]
    public void The_action_becomes_the_devices_own(string agent, string rest, FenceAction expected)
    {
        var device =
            Assert.Single(Import($"primitive f stonith:{agent} params ip=192.0.2.9 pcmk_host_list=a {rest}").Topology!.FenceDevices);
        Assert.Equal(expected, device.Action);
        Assert.Equal(["ip"], device.Parameters.Keys);
    }

    [Theory]
    [InlineData("fence_azure_arm", "network_fencing=true", FenceAction.Off)]
    [InlineData("fence_azure_arm", "network-fencing=On action=reboot pcmk_reboot_action=reboot", FenceAction.Off)]
    [InlineData("fence_azure_arm", "", FenceAction.Reboot)]
    [InlineData("fence_aws_vpc_net", "action=reboot", FenceAction.Off)]
    public void A_node_whose_network_is_blocked_stays_fenced(string agent, string rest, FenceAction expected) => Assert.Equal(
        expected, Assert.Single(Import($"primitive f stonith:{agent} params pcmk_host_list=a {rest}").Topology!.FenceDevices).Action);

    [Fact]
    public void Pacemakers_parameters_become_the_devices_fields()
    {
        var import = PacemakerImport.Crm("primitive f stonith:fence_apc ip=192.0.2.9 pcmk_host_map='n1=1;n2:2,3' pcmk_reboot_timeout=480 "
            + "pcmk_delay_base=n1:5s pcmk_delay_max=9 pcmk_off_retries=4 pcmk_host_argument=outlet meta provides=unfencing");
        var device = Assert.Single(import.Topology.FenceDevices);
        Assert.Equal(["n1 1", "n2 2,3"], device.Nodes.Select(n => $"{n} {device.Plugs[n]}"));
        Assert.Equal((480_000, 5_000, 9_000, 4), (device.TimeoutMs, device.NodeDelaysMs!["n1"], device.RandomDelayMs, device.Attempts));
        Assert.Equal(("outlet", true, ""), (device.PlugParameter, device.Unfence, import.Warnings));
    }

    [Theory]
    [InlineData("fence_scsi", true)]
    [InlineData("fence_mpath", true)]
    [InlineData("fence_brocade", null)]
    public void Disk_reservations_are_unfenced_without_being_asked(string agent, bool? expected) =>
        Assert.Equal(expected, Assert.Single(Import($"primitive f stonith:{agent} pcmk_host_list=a").Topology!.FenceDevices).Unfence);

    [Fact]
    public void A_level_keeps_all_its_devices_or_its_nodes_are_not_fenced()
    {
        var import = PacemakerImport.Crm("""
            primitive a stonith:fence_apc pcmk_host_list="n1 n2"
            primitive b stonith:fence_apc pcmk_host_list=n1
            primitive i stonith:external/ipmi hostname=n1 ipaddr=192.0.2.9 userid=u passwd=p interface=lanplus
            primitive old stonith:apcmaster
            fencing_topology n1: i a,b n2: a,old
            """);
        Assert.Equal(["i", "a b"], FencePlan.Levels(import.Topology, "n1").Select(l => string.Join(' ', l.Select(d => d.Name))));
        Assert.Empty(FencePlan.Levels(import.Topology, "n2"));
        Assert.Equal(["ip", "lanplus", "password", "username"], import.Topology.FenceDevices[2].Parameters.Keys);
    }

    [Fact]
    public void A_device_for_one_machine_is_never_used_for_all_nodes()
    {
        const string text = "primitive f stonith:fence_ipmilan ip=192.0.2.9";
        Assert.Empty(PacemakerImport.Crm(text).Topology.FenceDevices[0].Nodes);
        Assert.Equal(["n2"], PacemakerImport.Crm(text, ("node.f", "n2")).Topology.FenceDevices[0].Nodes);
    }

    [Fact]
    public void Disabled_fencing_stays_disabled() =>
        Assert.Empty(PacemakerImport.Crm("primitive f stonith:fence_apc pcmk_host_list=n1\nproperty stonith-enabled=no")
            .Topology.FenceDevices);

    [Fact]
    public void A_masked_password_is_asked_for()
    {
        const string text = "primitive f stonith:fence_apc pcmk_host_list=n1 password=\"******\"";
        var masked = PacemakerImport.Crm(text);
        Assert.Contains(masked.Report.Problems, p => p.Code == "answer-needed");
        Assert.Contains("secret.f.password", masked.Warnings, StringComparison.Ordinal);
        Assert.Equal("real", PacemakerImport.Crm(text, ("secret.f.password", "real")).Topology.FenceDevices[0].Parameters["password"]);
    }

    [Fact]
    public void A_stored_device_with_these_faults_is_warned_about_and_stays_valid()
    {
        var device = new FenceDevice
        {
            Name = "f",
            Agent = "fence_brocade",
            Nodes = ["a"],
            Parameters =
            new Dictionary<string, string> { ["action"] = "off" }
        };
        var problems = TopologyRules.Check(Import("").Topology! with { FenceDevices = [device] });
        Assert.Equal(["warning fence-action-parameter", "warning fence-cannot-reboot"],
            problems.Where(p => p.Code.StartsWith("fence-", StringComparison.Ordinal)).Select(p => $"{p.Severity} {p.Code}"));
    }

    [Theory]
    [InlineData("-L third", "LABEL=third")]
    [InlineData("-U1234-abcd", "UUID=1234-abcd")]
    public void A_device_given_by_an_option_of_mount_becomes_a_tag(string device, string expected)
    {
        var topology = Import($"primitive fs Filesystem params device=\"{device}\" directory=/srv fstype=ext4").Topology!;
        Assert.Equal(expected, topology.Groups.SelectMany(g => g.Resources).OfType<FilesystemResource>().Single().Device);
    }

    private static ImportReport Import(string text) => Importer.Read(Fixtures.Request(
        Fixtures.File("crm.txt", $"node 1: a\nnode 2: b\nprimitive vip IPaddr2 params ip=192.0.2.1 nic=eth0\n{text}\n")));
}
