using Bunit;
using ClusterPortal.Client.Tests.Fakes;
using ClusterPortal.Client.Text;

namespace ClusterPortal.Client.Tests;

/// <summary>Every page calls a real server, and the state of a node, as the Status page does.</summary>
public sealed class SameNamesTests : Circuit
{
    private const string Endpoint = "192.168.2.253:80";
    private const string Named = $"app2 ({Endpoint})";

    public SameNamesTests()
    {
        var topology = Portal.Status.Topology;
        var http = topology.VirtualServices[0];
        http = http with { RealServers = [http.RealServers[0], http.RealServers[1] with { Name = "app2" }] };
        Portal.Status = Portal.Status with { Topology = topology with { VirtualServices = [http] } };
    }

    [Fact]
    public void A_problem_names_its_real_server() =>
        Assert.Contains(Named, Visit().Find("#problem-sheet").TextContent, StringComparison.Ordinal);

    [Fact]
    public void What_if_names_the_real_servers()
    {
        Portal.Prediction = new() { Services = [new("http", [Endpoint], null)] };
        var page = Visit("what-if");
        var choice = page.FindAll(".servers label").Single(label => label.TextContent == "http/" + Named);

        choice.QuerySelector("input")!.Change(true);

        Assert.Contains(Named, page.Find("[aria-labelledby=prediction]").TextContent, StringComparison.Ordinal);
    }

    [Fact]
    public void The_list_of_connections_names_the_real_servers()
    {
        var page = Visit("services/http");
        page.FindAll(".tabs button").Single(tab => tab.TextContent == "Connections").Click();
        Assert.Equal(Named, page.Find($"#connections option[value='{Endpoint}']").TextContent);

        page.Find("#connections select").Change(Endpoint);
        page.Find("#connections form").Submit();

        Assert.Contains(Named, page.WaitForElements("#connections td").Select(cell => cell.TextContent));
    }

    [Theory]
    [InlineData("lvs-master", "active")]
    [InlineData("lvs-backup", "ready to take over")]
    public void A_node_has_one_state_on_all_pages(string node, string state)
    {
        Assert.Equal(state, Visit().FindAll(".nodes .box").Single(box => box.QuerySelector("a")!.TextContent == node)
            .QuerySelector(".says")!.TextContent);
        Assert.Equal(state, Visit("nodes").Find($"#nodes tr:has(a[href$='{node}']) .pill").TextContent.Trim());
        Assert.Equal(state, Visit("nodes/" + node).Find("header .pill").TextContent.Trim());
    }

    [Fact]
    public void A_real_server_is_more_than_only_a_member() =>
        Assert.Equal("member", Visit("nodes/web1").Find("header .pill").TextContent.Trim());

    [Theory]
    [InlineData("1", "1 is needed")]
    [InlineData("2", "2 are needed")]
    public void The_number_of_needed_votes_agrees_with_its_verb(string needed, string said)
    {
        var data = new Dictionary<string, string>(StringComparer.Ordinal) { ["needed"] = needed };
        var words = new TextBook<Strings>();
        string[] keys =
            ["Event_view-installed", "Verdict_node-lost", "Verdict_node-lost_not-balanced", "Verdict_node-lost_out-of-service"];

        Assert.All(keys, key => Assert.Contains(said, Words.Fill(words[key], data), StringComparison.Ordinal));
    }
}
