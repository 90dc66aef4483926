using System.Net.Http.Json;
using System.Text.Json.Nodes;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using static ClusterPortal.Shared.Topology.ForwardingMethod;

namespace ClusterPortal.Server.Tests.Cli;

/// <summary>The forwarding method of a server that is added to a NAT service.</summary>
[Collection(PortalCollection.Name)]
[Trait("Suite", "extended")]
public sealed class AddedServerTests(PortalFixture portal) : IAsyncLifetime
{
    private const string Web3 = """{"name": "web3", "address": "198.51.100.23"}""";
    private const string Http = "/virtualServices/http";

    private readonly CliUser _user = new();
    private readonly string _name = Samples.Name();

    private ClusterTopology Stored => portal.Live.Find(_name)!.Head.Topology;

    private IEnumerable<ForwardingMethod> Methods => Stored.VirtualServices[0].RealServers.Select(server => server.Forwarding);

    public async Task InitializeAsync()
    {
        _user.Variables["CLUSTERPORTAL_URL"] = portal.Address.ToString();
        _user.Variables["CLUSTERPORTAL_TOKEN"] = await portal.TokenAsync(Roles.Admin);
        _user.Variables["CLUSTERPORTAL_CLUSTER"] = _name;
        await portal.CreateAsync(Examples.Read("lvs-nat") with { Name = _name });
    }

    public Task DisposeAsync()
    {
        _user.Dispose();
        return Task.CompletedTask;
    }

    [Theory]
    [InlineData("198.51.100.99", Masq)]
    [InlineData("127.0.0.1", Gate)]
    public async Task An_edit_gives_a_server_and_a_remote_fallback_the_method_of_the_others(string fallback, ForwardingMethod method)
    {
        await _user.OkAsync("edit", "--add", $"{Http}/realServers={Web3}",
            "--set", $$"""{{Http}}/fallback={"address": "{{fallback}}", "port": 80}""");

        Assert.Equal([Masq, Masq, Masq], Methods);
        Assert.Equal(method, Stored.VirtualServices[0].Fallback!.Forwarding);
    }

    [Fact]
    public async Task So_does_a_file_and_it_still_matches_afterwards()
    {
        var document = JsonNode.Parse(SparseJson.Write(Stored))!;
        document["virtualServices"]![0]!["realServers"]!.AsArray().Insert(0, JsonNode.Parse(Web3));
        var file = _user.Write("c.yaml", Yaml.FromJson(document.ToJsonString()));

        await _user.OkAsync("apply", "-f", file);

        Assert.Equal([Masq, Masq, Masq], Methods);
        await _user.OkAsync("plan", "-f", file, "--check");
    }

    [Fact]
    public async Task So_does_the_route_of_one_real_server()
    {
        using var admin = portal.Admin();
        admin.DefaultRequestHeaders.Add("If-Match", portal.Live.Find(_name)!.Head.ETag);

        var answer = await admin.PutAsJsonAsync($"/api/v1/clusters/{_name}/virtual-services/http/real-servers/web3", JsonNode.Parse(Web3));

        answer.EnsureSuccessStatusCode();
        Assert.Equal([Masq, Masq, Masq], Methods);
    }

    [Fact]
    public async Task A_mixture_is_announced_and_a_short_export_of_an_earlier_release_keeps_it()
    {
        string[] edit = ["edit", "--add", Http + """/realServers={"address": "198.51.100.23", "forwarding": "gate"}"""];
        Assert.Contains("mixes the forwarding methods masq, gate", (await _user.RunAsync(0, edit)).Errors);
        var document = JsonNode.Parse(SparseJson.Write(Stored))!;
        Assert.True(document["virtualServices"]![0]!["realServers"]![2]!.AsObject().Remove("forwarding"));

        var planned = await _user.RunAsync(0, ["plan", "-f", _user.Write("c.json", document.ToJsonString()), "--check"]);

        Assert.DoesNotContain("mixes", planned.Errors);
        Assert.Equal([Masq, Masq, Gate], Methods);
    }
}
