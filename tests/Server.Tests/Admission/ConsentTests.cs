using System.Net;
using System.Net.Http.Json;
using ClusterPortal.Agent.Operations.Planning;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Admission;

/// <summary>Without an allowance, a request may move and restart, and may stop only what it names.</summary>
[Collection(PortalCollection.Name)]
[Trait("Suite", "both")]
public sealed class ConsentTests(PortalFixture portal) : PlayedCluster(portal)
{
    private Group Group => Topology.Groups[0];

    [Fact]
    public async Task A_stop_that_only_the_nodes_can_foresee_is_refused()
    {
        var vip = (IpResource)Group.Resources[0] with { Interface = "eht0" };
        DraftFinding finding = new("/groups/0/resources/0/interface", DraftFinding.InterfaceMissing, "no eht0", DraftEffect.Fails);
        foreach (var agent in Agents)
            agent.Checks = _ => new([finding], Complete: true);

        var (status, body) = await PutAsync(Topology with { Groups = [Group with { Resources = [vip, Group.Resources[1]] }] }, "");

        Assert.Equal((HttpStatusCode.Conflict, 1), (status, Revision));
        Assert.Contains("192.0.2.100 stop", Effects(body), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_move_and_an_unknown_result_go_ahead()
    {
        var untried = Group with { Conditions = [new ProcessCondition { Name = "p", Process = "p" }], Preferences = [new("lb2", 1)] };

        Assert.Equal(HttpStatusCode.OK, (await PutAsync(Topology with { Groups = [untried] }, "")).Status);
    }

    [Fact]
    public async Task The_standby_of_the_last_owner_is_refused()
    {
        await PostAsync("/actions/standby", new { node = "lb2" });

        Assert.Equal(HttpStatusCode.Conflict, (await PostAsync("/actions/standby", new { node = "lb1" })).Status);
        await User.FailsAsync(7, "VIP 192.0.2.100 stops", "standby", "lb1", "--yes");
    }

    [Fact]
    public async Task A_file_names_no_stop()
    {
        var file = User.Write("c.json", CanonicalJson.Write(Topology with { VirtualServices = [] }));

        Assert.Contains("give --allow stop", (await User.RunAsync(7, ["apply", "-f", file])).Errors, StringComparison.Ordinal);
        Assert.Equal(1, Revision);
        await User.OkAsync("apply", "-f", file, "--allow", "stop", "--no-wait");
        Assert.Equal(2, Revision);
    }

    [Theory]
    [InlineData("stop vip")]
    [InlineData("remove service http")]
    public async Task A_command_that_names_its_stop_goes_ahead_unless_a_limit_is_given(string command)
    {
        await User.RunAsync(7, [.. command.Split(' '), "--allow", "interruption"]);
        await User.RunAsync(0, [.. command.Split(' '), "--no-wait"]);

        Assert.Equal(2, Revision);
    }

    [Theory]
    [InlineData("DELETE", "virtual-services/http", HttpStatusCode.OK)]
    [InlineData("PATCH", "groups/vip", HttpStatusCode.OK)]
    [InlineData("DELETE", "virtual-services/http?allow=none", HttpStatusCode.Conflict)]
    public async Task A_request_for_a_part_names_its_stop(string method, string route, HttpStatusCode expected)
    {
        using var admin = Portal.Admin();
        using var request = new HttpRequestMessage(new(method), $"{Route}/{route}");
        request.Content = method == "PATCH" ? JsonContent.Create(new { disabled = true }) : null;
        request.Headers.TryAddWithoutValidation("If-Match", Portal.Live.Find(Topology.Name)!.Head.ETag);

        using var answer = await admin.SendAsync(request);

        Assert.Equal(expected, answer.StatusCode);
    }

    [Fact]
    public void A_named_stop_covers_no_other_group()
    {
        Impact own = new(ImpactKind.Vip, "192.0.2.100", ImpactEffect.Stop, "It stops.") { Group = "db" };
        var follower = own with { Subject = "192.0.2.101", Group = "app" };
        var consent = new Consent { NamedStop = new(ImpactKind.Group, "db") };

        Assert.Null(consent.Refusal(new([own], [])));
        Assert.NotNull(consent.Refusal(new([own, follower], [])));
    }
}
