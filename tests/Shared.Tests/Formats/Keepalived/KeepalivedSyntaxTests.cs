using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats;
using ClusterPortal.Shared.Topology;
using static ClusterPortal.Shared.Tests.Formats.Keepalived.KeepalivedImport;

namespace ClusterPortal.Shared.Tests.Formats.Keepalived;

/// <summary>The features of keepalived's parser.</summary>
public sealed class KeepalivedSyntaxTests
{
    [Theory]
    [InlineData("$A=10.0.${B};$B=1;${A}.1;$B=2;${A}.1", "10.0.1.1 10.0.2.1")]
    [InlineData("$V=10.0.0.1;$V1=10.0.0.2;$V1;$V", "10.0.0.2 10.0.0.1")]
    [InlineData("$TWO= \\;10.0.${N}.1 \\;# none \\;10.0.${N}.2;~SEQ(N, 2) $TWO", "10.0.1.1 10.0.1.2 10.0.2.1 10.0.2.2")]
    [InlineData("$LAST=1;~SEQ(N, 9, -4, $LAST) 10.0.0.${N}", "10.0.0.9 10.0.0.5 10.0.0.1")]
    [InlineData("~SEQx(N, 0x90, 0x10, 0xa0) 2001:db8::${N}", "2001:db8::90 2001:db8::a0")]
    [InlineData("~LST({A, B}, {1,2},{3,4}) ~LST(C, 5, 6) 10.${A}.${B}.${C}", "10.1.2.5 10.1.2.6 10.3.4.5 10.3.4.6")]
    [InlineData("10.0.0.1#one;10.0.0.2! two };\"10.0.0.3\"", "10.0.0.1 10.0.0.2 10.0.0.3")]
    [InlineData("\e[32m10.0.0.1\e(B\e[m", "10.0.0.1")]
    public void Parameters_loops_and_comments_give_these_addresses(string lines, string expected)
    {
        var report = Read(Instance(vip: lines));
        Assert.Equal(expected, Vips(report));
        Assert.Empty(report.Warned());
    }

    [Theory]
    [InlineData("vrrp_instance W;{;interface eth0;virtual_ipaddress;{;10.0.0.1;};}", 0)]
    [InlineData("vrrp_instance W{interface eth0;virtual_ipaddress{10.0.0.1}}", 0)]
    [InlineData("vrrp_instance W {;interface eth0;virtual_ipaddress {;10.0.0.1;}", 1)]
    [InlineData("vrrp_instance W {;interface eth0;virtual_ipaddress {;10.0.0.1;};};}", 1)]
    [InlineData("vrrp_instance W;interface eth0;virtual_ipaddress {;10.0.0.1;};}", 1)]
    [InlineData("vrrp_instance W { //main;interface eth0 //LAN;virtual_ipaddress {;10.0.0.1;};}", 2)]
    [InlineData("$V=10.0.0.1;vrrp_instance W {;interface eth0;virtual_ipaddress {;$V/24;};}", 1)]
    public void Braces_may_stand_anywhere_and_slips_are_warnings(string file, int warnings)
    {
        var report = Read(file);
        Assert.Equal(("10.0.0.1", warnings), (Vips(report), report.Warned().Count()));
    }

    [Fact]
    [Trait("Suite", "extended")]
    public void A_prefix_length_after_a_peer_or_server_is_dropped()
    {
        var file = Instance("unicast_src_ip 192.0.2.1/24;unicast_peer {;192.0.2.2/24;}")
            + "virtual_server 192.0.2.100/30 80 {;protocol TCP;lb_algo rr;lb_kind NAT;sorry_server 192.0.2.5/24 80;"
            + "real_server 192.0.2.11/24 80 {;TCP_CHECK {;connect_ip 192.0.2.12/24;};};};";
        Assert.Equal("", Assert.Single(Complaints([file.Replace(';', '\n')])));
        var topology = Read(file).Created();
        var service = Assert.Single(topology.VirtualServices);
        Assert.Equal(("192.0.2.100", "192.0.2.11"), (service.Address, Assert.Single(service.RealServers).Address));
        Assert.Equal("192.0.2.1 192.0.2.2",
            string.Join(' ', topology.Nodes.Select(n => n.Addresses[0].Address).Order(StringComparer.Ordinal)));
    }

    [Theory]
    [InlineData("$A=$A;$A")]
    [InlineData("$A=${A}${A};${A}")]
    [InlineData("$A= \\;$A \\;$A;$A")]
    [InlineData("~SEQ(A, 1, 2000000000) ~SEQ(B, 1, 2000000000) $X=1")]
    [InlineData("~SEQ(A, 1, 0, 5) x")]
    [InlineData("virtual_server_group G {;10.0.0.0/8 80;};virtual_server group G {;real_server 10.0.0.1 80 {;};}")]
    [InlineData("vrrp_instance X {;interface eth0;vrrp_instance Y {;}")]
    [InlineData("vrrp_instance X {;virtual_ipaddress {;${VIP};};}")]
    public void What_has_no_end_or_no_meaning_is_an_error(string lines) =>
        Assert.Contains(Read(Instance() + lines).Lines, line => line.Outcome is ImportOutcome.Error);

    [Fact]
    public void Conditional_lines_make_a_node_of_each_id()
    {
        var file = "@a $P=150;@^a $P=90;" + Instance("priority $P;@a unicast_src_ip 10.0.0.1;unicast_peer {;@^a 10.0.0.1;@^b 10.0.0.2;}");
        Assert.All([Read(file).Created(), Read(file, file).Created()], topology =>
        {
            Assert.Equal(["a 10.0.0.1", "b 10.0.0.2"], topology.Nodes.Select(n => $"{n.Name} {n.Addresses[0].Address}"),
                StringComparer.Ordinal);
            Assert.Equal([new("a", 150), new("b", 90)], topology.Groups[0].Preferences);
        });
    }

    [Fact]
    public void An_include_may_stand_inside_a_block_and_shares_its_parameters()
    {
        var report = Importer.Read(Fixtures.Request(
            Fixtures.File("keepalived.conf", ("$NET=10.0.0;" + Instance(vip: "include /etc/keepalived/vips/*.list")).Replace(';', '\n')),
            Fixtures.File("vips/b.list", "${NET}.2\n"), Fixtures.File("vips/a.list", "${NET}.1\n")));
        Assert.Equal("10.0.0.1 10.0.0.2", Vips(report));
    }

    [Theory]
    [InlineData("", "authentication {;auth_type PASS;auth_pass hun$t#er2;}")]
    [InlineData("", "authentication { auth_type PASS auth_pass \"hun ter2\" }")]
    [InlineData("", "@other auth_pass hunter2;# auth_pass hunter2")]
    [InlineData("$SECRET=hunter2;", "authentication {;auth_pass $SECRET;}")]
    [InlineData("SSL {;password hunter2;};", "")]
    public void No_report_holds_a_password(string top, string inside) => Assert.DoesNotContain(Read(top + Instance(inside)).Lines,
        line => (line.Text + line.Message).Contains("hun", StringComparison.Ordinal)
            || line.Text.Contains("er2", StringComparison.Ordinal));

    private static string Vips(ImportReport report) =>
        string.Join(' ', report.Created().Groups[0].Resources.OfType<IpResource>().Select(vip => vip.Address));
}
