using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats;
using ClusterPortal.Shared.Topology;
using static ClusterPortal.Shared.Tests.Formats.Imports;

namespace ClusterPortal.Shared.Tests.Formats;

public class OldCopyTests
{
    [Theory]
    [InlineData("lb1/keepalived.bak")]
    [InlineData("lb1/keepalived.conf.backup")]
    [InlineData("lb1/keepalived.conf_old")]
    [InlineData("lb1/before-the-move.conf")]
    [InlineData("lb1/attic/keepalived.conf")]
    [InlineData("lb1.old/keepalived.conf")]
    public void A_copy_in_a_node_s_directory_is_no_node(string copy)
    {
        var report = Read((copy, Vrrp(140)), ("lb1/keepalived.conf", Vrrp(150)), ("lb2/keepalived.conf", Vrrp(100)));
        Assert.Equal([new("lb1", 150), new NodePreference("lb2", 100)], report.Created().Groups[0].Preferences);
        Assert.StartsWith("Not read", report.Lines.Single(l => l.File == copy).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_file_that_may_be_another_node_s_is_asked_about()
    {
        (string, string)[] files = [("/tmp/a/keepalived.conf", Vrrp(150)), ("/tmp/a/keepalived.conf.backup", Vrrp(100))];
        Assert.True(ImportText.HasErrors(Read(files)));
        Assert.Equal(2, Answered(["file.keepalived.conf.backup=read"], files).Created().Nodes.Count);
        Assert.Single(Answered(["file.keepalived.conf.backup=skip"], files).Created().Nodes);
    }

    [Fact]
    public void A_file_with_its_own_name_and_router_id_is_a_node_unless_the_answer_is_skip()
    {
        (string, string)[] files =
        [
            ("keepalived.conf", "global_defs {\nrouter_id one\n}\n" + Vrrp(150)),
            ("keepalived-two.conf", "global_defs {\nrouter_id two\n}\n" + Vrrp(100)),
        ];
        Assert.Equal(2, Read(files).Created().Nodes.Count);
        Assert.Single(Answered(["file.keepalived-two.conf=skip"], files).Created().Nodes);
    }

    [Theory]
    [InlineData("")]
    [InlineData("include *.conf\n")]
    public void The_sample_does_not_replace_a_file_that_has_only_services(string include)
    {
        var report = Read(("keepalived.conf.org", include + "global_defs {\n}\n" + Vrrp(1)),
            ("keepalived.conf", "virtual_server 192.0.2.7 443 {\nprotocol TCP\nreal_server 192.0.2.21 443 {\n}\n}\n"));
        Assert.Equal("192.0.2.7", Assert.Single(report.Created().VirtualServices).Address);
        Assert.Empty(report.Created().Groups.SelectMany(g => g.Resources).OfType<IpResource>());
    }

    [Fact]
    public void A_copy_that_keepalived_includes_is_read()
    {
        var report = Read(("keepalived.conf", "include conf.d/*\n"), ("conf.d/web", "global_defs {\n}\n"), ("conf.d/web.bak", Vrrp(9)));
        Assert.Equal("WEB", Assert.Single(report.Created().Groups).Name);
    }

    [Theory]
    [InlineData("lvs-dr-pair")]
    [InlineData("lvs-nat")]
    [InlineData("pacemaker-kvm-ocfs2")]
    public void Copies_of_the_other_formats_change_nothing(string folder)
    {
        var files = Fixtures.Files(folder).Select(f => (f.Name, Text: System.Text.Encoding.UTF8.GetString(f.Content))).ToArray();
        foreach (var form in (string[])["*.org", "*.1", "*_bk", "attic/*"])
        {
            var copies = files.Select(f => (form.Replace("*", f.Name, StringComparison.Ordinal), f.Text + "\nnode gone\n"));
            var report = Read([.. copies, .. files]);
            Assert.DoesNotContain(report.Lines, l => l.Outcome is ImportOutcome.Error);
            Assert.Equal(CanonicalJson.Write(Read(files).Topology!), CanonicalJson.Write(report.Topology!));
        }
    }
}
