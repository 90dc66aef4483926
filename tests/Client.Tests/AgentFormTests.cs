using Bunit;
using ClusterPortal.Client.Pages;
using ClusterPortal.Client.Tests.Fakes;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Tests;

/// <summary>The topology editor's forms for OCF resources and fence devices.</summary>
public sealed class AgentFormTests : Circuit
{
    private static readonly AgentParameter[] Parameters =
    [
        new("ip", "string", "Address of the device", []) { Required = true, Replaces = "ipaddr" },
        new("ipaddr", "string", "", []) { Required = true, Deprecated = true },
        new("plug", "string", "", []) { Required = true },
        new("method", "select", "", ["onoff", "cycle"]) { Default = "onoff" },
    ];

    [Fact]
    public void A_fence_device_gets_a_field_for_each_parameter_that_the_user_supplies()
    {
        Portal.Agents["fence_apc"] = new("APC", Parameters, []);
        var page = Open("pdu");
        Assert.Equal(["ip", "pasword", "method"], page.FindAll(".editor [name]").Select(e => e.GetAttribute("name")));
        Assert.Contains("The agent does not list this parameter.", page.Markup, StringComparison.Ordinal);
        page.Find("[name=ip]").Change("192.0.2.9");
        page.Find("[name=method]").Change("cycle");
        page.Find("[name=pasword]").Change("");
        Assert.Equal(["ip=192.0.2.9", "method=cycle"], Edited(page).FenceDevices[0].Parameters.Select(p => $"{p.Key}={p.Value}"));
    }

    [Fact]
    public void Without_metadata_the_parameters_are_typed_as_lines()
    {
        var page = Open("pdu");
        Assert.Contains("fence_apc is not installed on any connected node.", page.Markup, StringComparison.Ordinal);
        page.FindAll(".editor textarea").Single(t => t.TextContent == "pasword=x").Change("ip=192.0.2.9");
        page.FindAll(".editor textarea")[^1].Change("web1=5000");
        var device = Edited(page).FenceDevices[0];
        Assert.Equal(("192.0.2.9", 5000), (device.Parameters["ip"], device.NodeDelaysMs!["web1"]));
    }

    [Fact]
    public void Nodes_that_did_not_answer_can_be_asked_again()
    {
        Portal.Agents["fence_apc"] = new("APC", [new("password", "string", "", [])], []);
        Portal.Refusal = new PortalError("unreachable", "");
        var page = Open("pdu");
        Portal.Refusal = null;
        page.FindAll(".editor button").Single(b => b.TextContent == "Ask again").Click();
        Assert.Equal("password", page.Find("[name=password]").GetAttribute("type"));
    }

    [Fact]
    public void Recommended_timeouts_are_taken_where_they_are_longer()
    {
        Portal.Agents["ocf:heartbeat:mysql"] =
            new("MySQL", Parameters, [new("start", 120_000), new("stop", 90_000), new("monitor", 5_000)]);
        var page = Open("db");
        page.Find(".editor .entry button[aria-expanded]").Click();
        page.FindAll(".editor button").Single(b => b.TextContent.Contains("recommended timeouts", StringComparison.Ordinal)).Click();
        var resource = Edited(page).Groups[0].Resources[0];
        Assert.Equal((120_000, 90_000, 20_000), (resource.StartTimeoutMs, resource.StopTimeoutMs, resource.MonitorTimeoutMs));
    }

    [Fact]
    public void Choosing_an_agent_takes_its_timeouts_as_defaults()
    {
        Portal.Agents["ocf:heartbeat:pgsql"] = new("PostgreSQL", Parameters, [new("start", 120_000), new("monitor", 30_000)]);
        var page = Open("db");
        page.Find(".editor .entry button[aria-expanded]").Click();
        page.FindAll(".editor input[value=mysql]")[^1].Change("pgsql");
        var resource = Edited(page).Groups[0].Resources[0];
        Assert.Equal((120_000, 20_000, 30_000), (resource.StartTimeoutMs, resource.StopTimeoutMs, resource.MonitorTimeoutMs));
    }

    private static ClusterTopology Edited(IRenderedComponent<TopologyPage> page) => CanonicalJson.Read(page.Instance.Draft!.Text);

    private IRenderedComponent<TopologyPage> Open(string part)
    {
        var parameters = new Dictionary<string, string> { ["pasword"] = "x" };
        var topology = Samples.Topology() with
        {
            Groups = [new Group { Name = "db", Resources = [new OcfResource { Name = "mysql", Type = "mysql" }] }],
            FenceDevices = [new FenceDevice { Name = "pdu", Agent = "fence_apc", Nodes = ["web1"], Parameters = parameters }],
        };
        Portal.Document = Portal.Document with { Json = CanonicalJson.WriteIndented(topology) };
        var page = Render<TopologyPage>(p => p.Add(t => t.Cluster, "web-pair"));
        page.FindAll(".outline .list button").Single(b => b.TextContent == part).Click();
        return page;
    }
}
