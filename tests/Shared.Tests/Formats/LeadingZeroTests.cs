using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using static ClusterPortal.Shared.Tests.Formats.Imports;

namespace ClusterPortal.Shared.Tests.Formats;

public class LeadingZeroTests
{
    [Theory]
    [InlineData("ldirectord.cf", "virtual=192.0.2.100:80\n    real=192.0.2.022:80 gate\n")]
    [InlineData("haresources", "lb1 192.0.2.022 nginx\n")]
    [InlineData("ha.cf", HaCf + "ping 192.0.2.022\n")]
    [InlineData("ipvsadm.rules", "-A -t 192.0.2.022:80\n")]
    [InlineData("lvs.sh", "#!/bin/sh\nVIP=192.0.2.022\nipvsadm -A -t $VIP:80\n")]
    [InlineData("corosync.conf", "totem {\n}\nnodelist {\nnode {\nname: a\nring0_addr: 192.0.2.022\n}\n}\n")]
    [InlineData("crm.txt", "node a\nprimitive v IPaddr2 params ip=192.0.2.1 broadcast=192.0.2.022\n")]
    public void An_import_names_both_readings(string name, string text) => Assert.Contains(Read((name, text)).Lines, line =>
        line.Outcome is ImportOutcome.Error
        && line.Message.Contains("192.0.2.18 if read as octal, and 192.0.2.22 if not", StringComparison.Ordinal));

    [Theory]
    [InlineData("192.0.2.100")]
    [InlineData("192.0.2.21")]
    [InlineData("192.0.2.1")]
    [InlineData("10.1.0.0")]
    [InlineData("10.2.0.0")]
    public void A_topology_refuses_a_new_one_and_keeps_a_stored_one(string address)
    {
        var plain = Read(("keepalived.conf",
            Vrrp(100, "virtual_routes {\n10.1.0.0/16 via 192.0.2.1\n}\nvirtual_rules {\nfrom 10.2.0.0/16 table 7\n}")
            + "virtual_server 192.0.2.100 80 {\nprotocol TCP\nreal_server 192.0.2.21 80 {\n}\n}\n")).Created();
        var octal = address.StartsWith("10.", StringComparison.Ordinal) ? "012" + address[2..] : "0300" + address[3..];
        var padded = CanonicalJson.Read(CanonicalJson.Write(plain).Replace('"' + address, '"' + octal, StringComparison.Ordinal));
        Assert.Contains(TopologyRules.CheckChange(padded, plain), p => p is { Code: "leading-zero", Severity: "error" });
        Assert.False(TopologyRules.Forbid(TopologyRules.CheckChange(padded, padded)));
        Assert.Equal(plain.Table(), padded.Table());
    }
}
