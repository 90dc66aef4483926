using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Tests.Topology;

/// <summary>A new setting has an effect, by an omitted field that follows from it, or it is refused. A stored one stays.</summary>
public sealed class NewSettingTests
{
    private const string Servers = "realServers: [{address: 192.0.2.21}, {address: 192.0.2.22}]";

    [Theory]
    [InlineData(80, "{request: /health}", CheckType.Negotiate, "http")]
    [InlineData(8080, "{receive: ok}", CheckType.Negotiate, "http")]
    [InlineData(443, "{request: /health}", CheckType.Negotiate, "https")]
    [InlineData(443, "{request: /health, port: 8080}", CheckType.Negotiate, "http")]
    [InlineData(3306, "{request: select 1, login: app}", CheckType.Negotiate, "mysql")]
    [InlineData(25, "{service: smtp}", CheckType.Negotiate, "smtp")]
    [InlineData(80, "{command: [/bin/true]}", CheckType.Command, null)]
    [InlineData(80, "{intervalMs: 2000, port: 81}", CheckType.Connect, null)]
    public void The_type_of_a_check_follows_from_what_it_asks(int port, string check, CheckType type, string? service)
    {
        var topology = Read($"check: {check}, {Servers}", port);

        Assert.Equal((type, service), (topology.VirtualServices[0].Check.Type, topology.VirtualServices[0].Check.Service));
        Assert.Empty(Refused(topology, stored: null));
    }

    [Fact]
    public void So_does_that_of_a_server_and_of_a_client_check()
    {
        var service = Read("clientCheck: {request: /}, realServers: [{address: 192.0.2.21, check: {request: /up}}]").VirtualServices[0];

        Assert.Equal((CheckType.Negotiate, CheckType.Negotiate), (service.ClientCheck!.Type, service.RealServers[0].Check!.Type));
    }

    [Fact]
    public void A_slow_start_selects_the_scheduler_that_has_one() =>
        Assert.Equal("wrr", Read($"slowStartSeconds: 30, {Servers}").VirtualServices[0].Scheduler);

    [Theory]
    [InlineData("check: {type: connect, request: /health}", "check/request")]
    [InlineData("check: {request: PING, port: 6379}", "check/request")]
    [InlineData("check: {command: [/bin/true], receive: ok}", "check/command check/receive")]
    [InlineData("check: {type: negotiate, service: smtp, statuses: '200'}", "check/statuses")]
    [InlineData("scheduler: wlc, slowStartSeconds: 30", "slowStartSeconds")]
    [InlineData("scheduler: rr, slowStartSeconds: 30", "slowStartSeconds")]
    public void A_setting_without_an_effect_is_refused_only_when_it_is_new(string settings, string fields)
    {
        var topology = Read($"{settings}, {Servers}");

        Assert.Equal(fields.Split(' '), Refused(topology, stored: null));
        Assert.Equal(fields.Split(' '), Refused(topology, Read(Servers)));
        Assert.Empty(Refused(topology with { Description = "edited" }, topology));
        Assert.False(TopologyRules.Forbid(TopologyRules.Check(topology)));
    }

    [Fact]
    public void A_check_can_be_turned_off_without_removing_its_settings() => Assert.Empty(Refused(
        Read($"check: {{type: 'on', service: http, request: /health}}, {Servers}"), Read($"check: {{request: /health}}, {Servers}")));

    [Fact]
    public void A_weight_that_the_scheduler_ignores_cannot_be_added_to_a_service()
    {
        var equal = Read($"scheduler: rr, {Servers}");
        var weighted = Read("scheduler: rr, realServers: [{address: 192.0.2.21}, {address: 192.0.2.22, weight: 5}]");

        Assert.Equal(["realServers/1/weight"], Refused(weighted, equal));
        Assert.Empty(Refused(weighted, stored: null)); // as an import makes it
    }

    [Theory]
    [InlineData("check: {request: /health}", "check: {type: connect, request: /health}")]
    [InlineData("slowStartSeconds: 30", "scheduler: wlc, slowStartSeconds: 30")]
    public void A_stored_cluster_is_changed_neither_by_its_file_nor_by_its_short_export(string written, string asStored)
    {
        var stored = Read($"{asStored}, {Servers}");
        var file = Json($"{written}, {Servers}", port: 80);

        Assert.Empty(TopologyDiff.Compute(stored, OmittedFields.Fill(CanonicalJson.Read(file), file, stored)));
        Assert.Empty(TopologyDiff.Compute(stored, CanonicalJson.Read(SparseJson.Write(stored))));
    }

    [Fact]
    public void An_edited_request_takes_effect_in_such_a_cluster()
    {
        var stored = Read($"check: {{type: connect, request: /health}}, {Servers}");
        var file = Json($"check: {{request: /ready}}, {Servers}", port: 80);

        Assert.Equal(CheckType.Negotiate, OmittedFields.Fill(CanonicalJson.Read(file), file, stored).VirtualServices[0].Check.Type);
    }

    private static ClusterTopology Read(string settings, int port = 80) => CanonicalJson.Read(Json(settings, port));

    private static string Json(string settings, int port) => Yaml.ToJson(FormattableString.Invariant($$"""
        name: web
        nodes:
          - {name: lb1, roles: [director]}
        paths: [{name: lan, kind: broadcast, interface: eth0}]
        groups:
          - {name: vip, resources: [{kind: ip, name: address, address: 192.0.2.100}, {kind: director, name: table}]}
        virtualServices:
          - {name: http, group: vip, address: 192.0.2.100, port: {{port}}, {{settings}}}
        """));

    private static IEnumerable<string> Refused(ClusterTopology topology, ClusterTopology? stored) =>
        TopologyRules.CheckChange(topology, stored).Where(problem => problem.Severity == "error")
            .Select(problem => problem.Pointer.Replace("/virtualServices/0/", "", StringComparison.Ordinal));
}
