using Bunit;
using ClusterPortal.Client.Components.Editing;
using ClusterPortal.Client.Model.Editing;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Tests.Editing;

public sealed class ServiceDialogTests : DialogCircuit
{
    private static readonly HealthCheck WithLogin = new()
    {
        Type = CheckType.Negotiate,
        Service = "http",
        Request = "/health",
        Login = "probe",
        Password = TopologyDiff.Blot,
        Redirects = 2,
    };

    [Fact]
    public void A_new_service_needs_only_a_port_and_servers()
    {
        Open<AddService>();
        Answer("port", "443");
        Assert.Equal("Fill in “Real servers” to continue.", Obstacle);
        Page.Find("[aria-label='Add web1']").Click();
        Assert.Single(Page.FindAll("dialog .notice.good"));
        Assert.False(Page.Find(".plan-details").HasAttribute("open"));

        RealServer web1 = new() { Name = "web1", Address = "192.168.2.252" };
        var added = Http with { Name = "https", Port = 443, Scheduler = "wlc", RealServers = [web1] };
        AssertApplies(Start with { VirtualServices = [Http, added] });
        Assert.Contains(" Add service https {", Portal.Calls[^1], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("192.168.2.254", "lvs")]
    [InlineData("192.168.2.100", "plain")]
    public void A_new_service_gets_into_a_table_whether_its_group_lists_services_or_has_no_table(string vip, string group)
    {
        var lvs = Start.Groups[0];
        lvs = lvs with { Resources = [lvs.Resources[0], new DirectorResource { Name = "ipvs", VirtualServices = ["http"] }] };
        Group plain = new() { Name = "plain", Resources = [new IpResource { Name = "other", Address = "192.168.2.100" }] };
        Store(Start with { Groups = [lvs, plain] });
        Open<AddService>();
        Answer("address", vip);
        Answer("port", "25");
        Answer("realServers", "web1");
        Assert.Equal(group, Shared.Ipvs.IpvsCompiler.Holders(Apply())["tcp-25"].Name);
    }

    [Fact]
    public void A_removed_service_leaves_the_list_of_its_director()
    {
        var lvs = Start.Groups[0];
        lvs = lvs with { Resources = [lvs.Resources[0], new DirectorResource { Name = "ipvs", VirtualServices = ["http", "smtp"] }] };
        Store(Start with { Groups = [lvs], VirtualServices = [Http, Http with { Name = "smtp", Port = 25 }] });
        Draw<PartButtons>(p => p.Add(b => b.Part, TopologyPart.Service("smtp")).Add(b => b.Only, PartVerb.Remove)).Find("button").Click();
        Assert.Equal(["http"], Assert.IsType<DirectorResource>(Apply().Groups[0].Resources[1]).VirtualServices);
    }

    [Fact]
    public void A_duplicate_keeps_the_settings_and_asks_for_the_port_and_the_secret()
    {
        Store(Http with { Quiescent = true, Check = WithLogin, RealServers = [new() { Address = "192.168.2.9", Port = 80, Weight = 4 }] });
        Open<DuplicateService>(p => p.Add(b => b.Service, Http));
        Answer("port", "8080");
        Assert.Equal("Fill in “Password” to continue.", Obstacle);
        Answer("check/password", " typed ");
        Assert.DoesNotContain("typed", Page.Find(".cli pre").TextContent, StringComparison.Ordinal);
        var services = Apply().VirtualServices;
        Assert.Equal([TopologyDiff.Blot, " typed "], services.Select(service => service.Check.Password));
        Assert.True(services[1] is { Quiescent: true, Check.Redirects: 2, RealServers: [{ Port: 0, Weight: 4 }] });
    }

    [Fact]
    public void An_edit_keeps_hidden_fields_secrets_and_what_others_changed_in_the_same_check()
    {
        var stored = Http with { Check = WithLogin, SlowStartSeconds = 9, Persistence = new(77, "255.255.255.0") };
        Store(stored);
        Edit(TopologyPart.Service("http"));
        Assert.Equal("password", Field("check/password").GetAttribute("type"));
        var theirs = stored with { Check = WithLogin with { FailureCount = 5 }, RealServers = [Http.RealServers[0]] };
        Store(theirs);
        Answer("check/request", "/ready");
        Answer("persistence/timeoutSeconds", "300");
        AssertApplies(theirs with { Check = theirs.Check with { Request = "/ready" }, Persistence = new(300, "255.255.255.0") });
    }

    [Fact]
    public void Servers_and_a_new_fallback_follow_the_chosen_forwarding()
    {
        Edit(TopologyPart.Service("http"));
        Answer("forwarding", "masq");
        Answer("fallback/address", "192.168.2.9");
        var service = Apply().VirtualServices[0];
        Assert.All(service.RealServers, server => Assert.Equal(ForwardingMethod.Masq, server.Forwarding));
        Assert.Equal(new FallbackServer("192.168.2.9", 0, ForwardingMethod.Masq), service.Fallback);
    }

    [Fact]
    public void Pasted_servers_take_the_settings_of_the_last_one_and_a_typo_stays_in_the_field()
    {
        RealServer last = new() { Address = "10.0.0.1", Port = 8080, Forwarding = ForwardingMethod.Masq, Weight = 3 };
        Store(Http with { RealServers = [last] });
        Open<AddRealServer>(p => p.Add(b => b.Service, Http));
        Answer("realServers", "10.0.0.2, 10.0.0.3:81\n10.0.4 10.0.0.2 10.0.0.5");
        Assert.Equal(["realServers"], Invalid);
        Assert.Equal("10.0.4", Field("realServers").GetAttribute("value"));
        Answer("realServers", "");
        Page.Find("[aria-label='Remove 10.0.0.5']").Click();
        RealServer[] added = [last with { Address = "10.0.0.2" }, last with { Address = "10.0.0.3", Port = 81 }];
        AssertApplies(Http with { RealServers = [last, .. added] });
    }

    [Fact]
    public void A_node_that_is_picked_as_a_server_gets_that_role()
    {
        Open<AddRealServer>(p => p.Add(b => b.Service, Http));
        Assert.Single(Page.FindAll(".offered button")).Click();
        Assert.Equal([NodeRole.RealServer, NodeRole.Director], Apply().Nodes[1].Roles);
    }

    [Fact]
    public void Trying_every_kind_of_check_loses_nothing()
    {
        Store(Http with { Check = WithLogin });
        Open<EditCheck>(p => p.Add(b => b.Service, Http));
        foreach (var kind in Field("check/type").Children.Select(option => option.GetAttribute("value")!).ToList())
        {
            Answer("check/type", kind);
            Assert.Empty(Invalid);
            Assert.DoesNotContain("AskCheck_", Page.Markup, StringComparison.Ordinal);
        }

        Answer("check/type", "https");
        Answer("check/intervalMs", "7.5");
        AssertApplies(Http with { Check = WithLogin with { Service = "https", IntervalMs = 7_500 } });
    }

    [Fact]
    public void A_check_is_told_in_a_sentence() => Assert.Equal(
        "GET /health over HTTP every 10 s must answer 200-299. A server is taken out after 1 failure.",
        Render<CheckSentence>(p => p.Add(s => s.Service, Http with { Check = WithLogin })).Markup);
}
