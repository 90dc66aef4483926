using ClusterPortal.Shared.Topology;
using static ClusterPortal.Shared.Tests.Formats.Keepalived.KeepalivedImport;

namespace ClusterPortal.Shared.Tests.Formats.Keepalived;

/// <summary>Virtual servers in which each node lists only itself.</summary>
public class SelfCheckTests
{
    private const string Kill = "notify_down \"/usr/bin/pkill keepalived\"";
    private const string Key = "servers.tcp-192.0.2.100-3306";

    [Fact]
    public void A_hook_that_ends_keepalived_shows_it()
    {
        var report = Read(File(11, Kill), File(12, Kill));
        AssertCondition(report.Created());
        Assert.All(report.Warned(), line => Assert.StartsWith("virtual_server", line));
        AssertCondition(Read(File(11, Kill)).Created());
    }

    [Fact]
    public void So_does_the_nodes_address() =>
        AssertCondition(Request(File(11, "")).Answered(("nodes.others", "lb2"), ("address.lb1", "192.0.2.11")).Created());

    [Fact]
    public void One_file_cannot_rule_out_a_single_writer() =>
        Request(File(11, "")).Answered(("nodes.others", "lb2"), ("address.lb1", "192.0.2.11")).Differs($"answer {Key} with all");

    [Fact]
    public void Otherwise_the_user_decides()
    {
        var request = Request(File(11, "notify_down /opt/down"), File(12, "notify_down /opt/down"));
        Assert.Null(request.Answered().Topology);
        request.Answered().Differs("with own");
        AssertCondition(request.Answered((Key, "own")).Created());
    }

    [Fact]
    public void A_shared_server_and_an_answer_keep_the_service()
    {
        Assert.Single(Read(File(21, Kill), File(21, Kill)).Created().VirtualServices);
        Assert.Single(Request(File(11, Kill), File(12, Kill)).Answered((Key, "all")).Created().VirtualServices);
    }

    [Theory]
    [InlineData("lb2")]
    [InlineData("db2")]
    public void A_renamed_node_can_be_chosen_by_either_name(string answer)
    {
        var request = Request(File(11, Kill), File(12, Kill));
        Assert.Equal(["lb1", "db2", "all", "own"], request.Answered(("name.lb2", "db2")).Questions.Single(q => q.Key == Key).Choices);
        var service = Assert.Single(request.Answered(("name.lb2", "db2"), (Key, answer)).Created().VirtualServices);
        Assert.Equal("192.0.2.12", Assert.Single(service.RealServers).Address);
    }

    [Theory]
    [InlineData("MISC_CHECK {;misc_path /opt/check;misc_dynamic;}")]
    [InlineData("PING_CHECK {;}")]
    [InlineData("")]
    public void No_condition_is_invented_for_another_check(string check) =>
        Assert.Null(Read(File(11, Kill, check), File(12, Kill, check)).Topology);

    [Theory]
    [InlineData("HTTP_GET {;virtualhost shop.example;url {;path /up;};}", typeof(TcpCondition))]
    [InlineData("HTTP_GET {;url {;path /up;};}", typeof(HttpCondition))]
    [InlineData("MISC_CHECK {;misc_path /opt/check;}", typeof(ScriptCondition))]
    public void The_check_keeps_its_kind(string check, Type kind) =>
        Assert.IsType(kind, Assert.Single(Read(File(11, Kill, check), File(12, Kill, check)).Created().Groups[0].Conditions!));

    private static string File(int host, string hook, string check = "TCP_CHECK {;}") => Instance($"priority {200 - host}")
        + $"virtual_server 192.0.2.100 3306 {{;protocol TCP;lb_kind DR;real_server 192.0.2.{host} 3306 {{;{hook};{check};}};}}";

    private static void AssertCondition(ClusterTopology topology)
    {
        Assert.Empty(topology.VirtualServices);
        Assert.IsType<IpResource>(Assert.Single(topology.Groups[0].Resources));
        Assert.True(topology.Groups[0].Conditions is [TcpCondition { Address: "127.0.0.1", Port: 3306, Nodes: [], Fall: 2 }]);
    }
}
