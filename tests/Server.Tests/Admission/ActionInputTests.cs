using System.Net;
using System.Net.Http.Json;
using ClusterPortal.Server.Tests.Contract;

namespace ClusterPortal.Server.Tests.Admission;

/// <summary>Input that a route does not use never selects another action.</summary>
[Collection(PortalCollection.Name)]
public sealed class ActionInputTests(PortalFixture portal) : PlayedCluster(portal)
{
    [Fact]
    public async Task Node_and_target_both_name_the_one_node_of_an_action()
    {
        Assert.Equal("vip → lb2", (string?)(await PostAsync("/actions/move", new { group = "vip", node = "lb2" })).Body["subject"]);
        Assert.Equal("vip (lb2)", (string?)(await PostAsync("/actions/cleanup", new { group = "vip", target = "lb2" })).Body["subject"]);
    }

    [Fact]
    public async Task Release_is_an_action_and_a_move_that_neither_names_a_node_nor_ends_a_pin_fails()
    {
        Assert.Equal("release vip: done", (await User.OkAsync("release", "vip")).Split('\n')[^2]);
        Assert.Contains("Nothing has moved.", (await User.RunAsync(1, ["move", "vip"])).Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Unused_fields_and_parameters_give_a_warning()
    {
        var request = new { group = "vip", target = "lb2" };
        var plan = (await PostAsync("/actions/release?dryRun=true", request)).Body;
        Assert.Contains(plan["problems"]!.AsArray(), p => $"{p!["pointer"]} {p["code"]}" == "/target unused-field");

        using var admin = Portal.Admin();
        using var answer = await admin.PostAsJsonAsync(Route + "/actions/release?allow=stop&alow=none&%0a=1", request);
        Assert.Equal(HttpStatusCode.Accepted, answer.StatusCode);
        Assert.Equal("alow, ?", answer.Headers.GetValues("X-Unused-Parameters").Single());
        var body = await answer.Content.ReadAsStringAsync();
        Assert.Contains("release does not use the field target.", body, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("/actions/standby?dry-run=true")]
    [InlineData("/actions/standby?dry_run")]
    [InlineData("/actions/drill?dryRun=true")]
    public async Task A_dry_run_that_is_not_understood_is_not_carried_out(string route)
    {
        var (status, body) = await PostAsync(route, new { node = "lb1" });

        Assert.Equal((HttpStatusCode.BadRequest, "/dryRun"), (status, (string?)body["errors"]?[0]?["pointer"]));
    }

    [Fact]
    public async Task A_route_that_changes_nothing_accepts_a_dry_run()
    {
        Assert.Equal(HttpStatusCode.OK, (await PostAsync("/actions/plan?dryRun=true", new { kind = "standby", node = "lb1" })).Item1);
        Assert.Equal(HttpStatusCode.OK, (await PostAsync("/preview?dryRun=true", new { })).Item1);
    }

    [Fact]
    public async Task An_unknown_operation_has_no_plan_for_its_cancellation() =>
        Assert.Equal(HttpStatusCode.NotFound, (await PostAsync($"/operations/{Guid.NewGuid()}/cancel/plan?dryRun=true", new { })).Item1);

    [Fact]
    public async Task Every_action_answers_a_form_with_415()
    {
        using var admin = Portal.Admin();
        var routes = ApiDocument.Current.Operations.Select(o => o.Path)
            .Where(path => path.Contains("/actions/", StringComparison.Ordinal) || path.EndsWith("/preview", StringComparison.Ordinal));
        foreach (var route in routes.Select(path => path.Replace("{cluster}", Topology.Name, StringComparison.Ordinal)))
        {
            using var form = new FormUrlEncodedContent([new("node", "lb1")]);
            using var answer = await admin.PostAsync(route, form);
            Assert.Equal((route, HttpStatusCode.UnsupportedMediaType), (route, answer.StatusCode));
            Assert.Contains("Content-Type: application/json", await answer.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        }

        Assert.Equal(HttpStatusCode.NotFound, (await PostAsync("/actions/stand-by", new { node = "lb1" })).Status);
    }
}
