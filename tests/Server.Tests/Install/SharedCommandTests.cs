using System.Net;
using System.Net.Http.Json;
using System.Security.Cryptography;
using ClusterPortal.Server.Tests.Accounts;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Install;

/// <summary>One token for several machines, as node.sh and the agent present it.</summary>
[Collection(PortalCollection.Name)]
public sealed class SharedCommandTests(PortalFixture portal) : IDisposable
{
    private const string Tokens = "/api/v1/enrollment-tokens";

    private readonly ECDsa _key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
    private readonly HttpClient _admin = portal.Admin();
    private readonly string _cluster = Samples.Name();

    public void Dispose()
    {
        _key.Dispose();
        _admin.Dispose();
    }

    [Theory]
    [InlineData("lb1", "10.0.0.1 192.0.2.12", "^ready \\S+ lb2$")]
    [InlineData("lb1", "192.0.2.99", "^refused This machine \\(lb1, 192.0.2.99\\) is no node .* lb1 192.0.2.11, ")]
    [InlineData("lb1", "192.0.2.11 192.0.2.12", "^refused .*several nodes: lb1, lb2")]
    [InlineData("lb1", "no-address", "^refused This machine \\(lb1\\) is no node")]
    public async Task A_node_is_recognised_by_its_address_whatever_its_host_name(string host, string addresses, string answer)
    {
        await portal.CreateAsync(Samples.Topology(_cluster));
        Assert.Matches(answer, await CheckAsync(await CreateAsync(machines: 2), ("host", host), ("addresses", addresses)));
    }

    [Fact]
    public async Task A_node_without_an_address_is_recognised_by_its_host_name()
    {
        var topology = Samples.Topology(_cluster);
        await portal.CreateAsync(topology with
        {
            Nodes = [.. topology.Nodes.Select(node => node with { Addresses = [] })],
            Paths = [new HeartbeatPath { Name = "lan", Kind = PathKind.Broadcast, Interface = "eth0" }],
        });
        var line = await CreateAsync(machines: 2);
        Assert.EndsWith(" lb2", await CheckAsync(line, ("node", "LB2"), ("host", "LB2.example.org")));
        Assert.StartsWith("refused ", await CheckAsync(line, ("node", "lb9"), ("host", "lb9")));
    }

    [Fact]
    public async Task One_nodes_command_is_refused_on_another_node_and_still_answers_the_released_script()
    {
        await portal.CreateAsync(Samples.Topology(_cluster));
        var own = await TestAgent.TokenAsync(portal, _cluster, "lb1");
        Assert.Contains("has the address of \"lb2\"", await CheckAsync(own, ("node", "lb1"), ("addresses", "192.0.2.12")));
        Assert.Equal($"ready {portal.Live.Find(_cluster)!.Head.Id}", await CheckAsync(own, ("node", "lb1")));
    }

    [Fact]
    public async Task It_enrols_so_many_machines_and_each_node_once_and_the_audit_log_has_each()
    {
        await portal.CreateAsync(Samples.Topology(_cluster));
        var line = await CreateAsync(machines: 3);
        string[] nodes = ["lb1", "lb1", "lb2", "lb2", "web1", "web1", "web2", "web2"];

        var answers = await Task.WhenAll(nodes.Select(node => TestAgent.EnrolAsync(portal, line, node, _key)));

        var enrolled = nodes.Where((_, i) => answers[i].IsSuccessStatusCode).ToList();
        Assert.Equal(3, enrolled.Count);
        Assert.Distinct(enrolled);
        Assert.Equal(enrolled, (await ListedAsync()).UsedFor.Order(StringComparer.Ordinal));
        Assert.Equal(enrolled, (await AuditedAsync(AuditAction.Enroll)).Order(StringComparer.Ordinal));
        Assert.Contains("has enrolled all its machines", await CheckAsync(line, ("addresses", "192.0.2.22")));
        var first = (await answers.First(answer => answer.IsSuccessStatusCode).Content.ReadFromJsonAsync<EnrollResponse>())!;
        Assert.Equal("enrolled", await CheckAsync(line, ("agent", $"{first.AgentId}")));
    }

    [Fact]
    public async Task Only_an_admin_of_its_cluster_revokes_it_and_then_it_enrols_nobody()
    {
        await portal.CreateAsync(Samples.Topology(_cluster));
        var line = await CreateAsync(machines: 2);
        var id = (await ListedAsync()).Id;
        using var stranger = portal.With((await portal.LimitedTokenAsync(Roles.Admin, "elsewhere")).Secret);
        Assert.Equal(HttpStatusCode.NotFound, (await stranger.PostAsync($"{Tokens}/{id}/revoke", content: null)).StatusCode);
        Assert.Equal(HttpStatusCode.OK, (await TestAgent.EnrolAsync(portal, line, "lb1", _key)).StatusCode);

        Assert.Equal(HttpStatusCode.NoContent, (await _admin.PostAsync($"{Tokens}/{id}/revoke", content: null)).StatusCode);

        Assert.Contains("was revoked", await CheckAsync(line, ("addresses", "192.0.2.12")));
        Assert.Equal(HttpStatusCode.Forbidden, (await TestAgent.EnrolAsync(portal, line, "lb2", _key)).StatusCode);
        Assert.Equal([$"{id}"], await AuditedAsync(AuditAction.RevokeEnrollmentToken));
        await portal.UntilAsync(_cluster, status => status.Nodes.Single(node => node.Enrolled).Name == "lb1");
    }

    [Theory]
    [InlineData("", "nothing to adopt")]
    [InlineData("another", "belongs to \"another\"")]
    public async Task An_adoption_is_refused_before_anything_is_installed(string held, string why)
    {
        var line = await CreateAsync(machines: 2, "adopt");
        Assert.Contains(why, await CheckAsync(line, ("cluster", held), ("member", "lb1")));
        Assert.Equal("adopt", await CheckAsync(line, ("cluster", _cluster), ("member", "lb1")));
    }

    [Theory]
    [InlineData("agent", null, 0, "1 to 64 machines")]
    [InlineData("agent", null, 65, "1 to 64 machines")]
    [InlineData("agent", "lb1", 2, "takes no number of machines")]
    [InlineData("probe", null, 2, "takes no number of machines")]
    [InlineData("watch", null, 2, "machines cannot add themselves")]
    public async Task Bad_terms_are_explained(string kind, string? node, int machines, string why)
    {
        await portal.CreateAsync(Samples.Topology(_cluster));
        using var answer = await _admin.PostAsJsonAsync(Tokens, new { cluster = _cluster, kind, node, machines });
        Assert.Equal(HttpStatusCode.BadRequest, answer.StatusCode);
        Assert.Contains(why, await answer.Content.ReadAsStringAsync());
    }

    private async Task<string> CreateAsync(int machines, string kind = "agent")
    {
        using var answer = await _admin.PostAsJsonAsync(Tokens, new { cluster = _cluster, kind, machines });
        return (await answer.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<CreatedEnrollmentToken>())!.Secret;
    }

    private async Task<string> CheckAsync(string token, params (string Name, string Value)[] fields)
    {
        using var machine = portal.Anonymous();
        using var form = new FormUrlEncodedContent(fields.Append((Name: "token", Value: token)).ToDictionary(f => f.Name, f => f.Value));
        using var answer = await machine.PostAsync("/install/check", form);
        return await answer.EnsureSuccessStatusCode().Content.ReadAsStringAsync();
    }

    private async Task<EnrollmentTokenInfo> ListedAsync() =>
        (await _admin.GetFromJsonAsync<List<EnrollmentTokenInfo>>(Tokens))!.Single(token => token.Cluster == _cluster);

    private async Task<IEnumerable<string>> AuditedAsync(string what) =>
        (await _admin.GetFromJsonAsync<List<AuditEntry>>("/api/v1/audit"))!
        .Where(entry => entry.Cluster == _cluster && entry.What == what).Select(entry => entry.Detail);
}
