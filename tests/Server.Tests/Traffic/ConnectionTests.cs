using System.Net;
using System.Net.Http.Json;
using ClusterPortal.Agent.Operations.Planning;
using ClusterPortal.Server.Tests.Cli;
using ClusterPortal.Shared.Contracts;
using Microsoft.AspNetCore.SignalR.Client;

namespace ClusterPortal.Server.Tests.Traffic;

/// <summary>The way of a request for connections to the owner's agent, and back.</summary>
[Collection(PortalCollection.Name)]
public sealed class ConnectionTests(PortalFixture portal)
{
    private static readonly ConnectionEntry One = new("TCP", "198.51.100.7:40000", "192.0.2.100:80", "192.0.2.21:80", "ESTABLISHED", 899);
    private static readonly ClusterStatus Healthy = Pictures.Healthy(Samples.Topology("c"), "lb1");

    private readonly string _cluster = Samples.Name();
    private ConnectionFilter? _asked;

    [Fact]
    public async Task An_operator_gets_the_owners_list_and_a_viewer_does_not()
    {
        await using var owner = await OwnerAsync();
        var url = $"/api/v1/clusters/{_cluster}/virtual-services/http/connections";
        using var viewer = portal.With(await portal.TokenAsync(Roles.Viewer));
        using var @operator = portal.With(await portal.TokenAsync(Roles.Operator));

        var list = await @operator.GetFromJsonAsync<ConnectionList>(
            url + "?client=198.51.100.7/24&realServer=192.0.2.21&state=close&limit=5");

        Assert.Equal([One], list!.Connections);
        Assert.Equal(new ConnectionFilter("198.51.100.0/24", "192.0.2.21:80", "close", 5), _asked);
        Assert.Equal(HttpStatusCode.Forbidden, (await viewer.GetAsync(url)).StatusCode);
        Assert.Equal(HttpStatusCode.BadRequest, (await @operator.GetAsync(url + "?client=me")).StatusCode);
    }

    [Fact]
    [Trait("Suite", "extended")]
    public async Task The_command_prints_the_list_and_says_that_it_was_cut()
    {
        await using var owner = await OwnerAsync();
        using var user = new CliUser();
        user.Variables["CLUSTERPORTAL_URL"] = portal.Address.ToString();
        user.Variables["CLUSTERPORTAL_TOKEN"] = await portal.TokenAsync(Roles.Operator);

        var outcome = await user.RunAsync(0, ["connections", "http", "-c", _cluster, "--client", "198.51.100.7", "--limit", "1"]);

        Assert.Matches("TCP +198.51.100.7:40000 +192.0.2.100:80 +192.0.2.21:80 +ESTABLISHED +899s", outcome.Out);
        Assert.Contains("cut at 1", outcome.Errors, StringComparison.Ordinal);
        Assert.Equal(new ConnectionFilter("198.51.100.7/32", Limit: 1), _asked);
    }

    [Theory]
    [InlineData("198.51.100.0/33", null, null, 1, "/client")]
    [InlineData("198.51", null, null, 1, "/client")]
    [InlineData(null, "web9", null, 1, "/realServer")]
    [InlineData(null, "7", null, 1, "/realServer")]
    [InlineData(null, null, "open", 1, "/state")]
    [InlineData(null, null, null, 1_001, "/limit")]
    public async Task A_bad_filter_is_named(string? client, string? server, string? state, int limit, string pointer) =>
        Assert.Equal(pointer, Assert.Single((await ErrorAsync(Healthy, "http", new(client, server, state, limit))).Problems!).Pointer);

    [Fact]
    public async Task Without_a_list_the_answer_says_why()
    {
        Assert.Equal(Codes.NotFound, (await ErrorAsync(Healthy, "ftp", new())).Code);
        Assert.Equal(Codes.Unreachable, (await ErrorAsync(Healthy, "http", new())).Code);
        var stopped = Healthy.With("lb1", report => report with { Groups = [] });
        Assert.StartsWith("No node runs", (await ErrorAsync(stopped, "http", new())).Message, StringComparison.Ordinal);
    }

    private static async Task<PortalError> ErrorAsync(ClusterStatus status, string service, ConnectionFilter filter) =>
        (await new ConnectionQuery(status, new SilentChannel()).ReadAsync(service, filter, CancellationToken.None)).Error!;

    private async Task<TestAgent> OwnerAsync()
    {
        await portal.CreateAsync(Samples.Topology(_cluster));
        var agent = await TestAgent.ConnectAsync(portal, _cluster, "lb1");
        agent.Hub.On<AgentCommand, CommandResult>(nameof(IAgentClient.Execute), command =>
        {
            _asked = command.Filter ?? _asked;
            return new CommandResult(Ok: true) { Connections = new(["lb1"], [One], 1, ConnectionListEnd.Limit, 2) };
        });
        await agent.ReportAsync(Healthy.Nodes[0].Report!);
        await portal.UntilAsync(_cluster, status => status.Nodes[0].Report is not null);
        return agent;
    }

    private sealed class SilentChannel : INodeChannel
    {
        public bool Reaches(string node) => true;

        public Task<CommandResult?> AskAsync(string node, AgentCommand command, TimeSpan patience, CancellationToken cancellationToken) =>
            Task.FromResult<CommandResult?>(null);
    }
}
