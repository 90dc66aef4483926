using System.Net.WebSockets;
using System.Text;
using System.Text.Json;
using ClusterPortal.Server.Agents;
using ClusterPortal.Server.Tests.Proxy;
using ClusterPortal.Shared.Contracts;
using Microsoft.AspNetCore.SignalR.Client;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterPortal.Server.Tests.Scale;

[Collection(WaitingPortalCollection.Name)]
[Trait("Suite", "extended")]
public sealed class StalledAgentTests(PortalFixture portal)
{
    [Fact]
    public async Task A_save_does_not_wait_for_an_agent_that_has_stopped_reading()
    {
        using var deadline = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        var cluster = Samples.Name();
        await portal.CreateAsync(Samples.Topology(cluster));
        await using var healthy = await TestAgent.ConnectAsync(portal, cluster, "lb2");
        var given = new TaskCompletionSource<RevisionEnvelope>(TaskCreationOptions.RunContinuationsAsynchronously);
        healthy.Hub.On<RevisionEnvelope>(nameof(IAgentClient.ApplyRevision), given.SetResult);
        await healthy.HelloAsync();
        using var stalled = await WelcomedAsync(cluster, "lb1", deadline.Token);
        var connections = portal.Services.GetRequiredService<AgentConnections>();

        await portal.DescribeAsync(cluster, new string('a', 500_000));
        Assert.False(connections.Of(healthy.Identity.ClusterId, "lb1")?.Context.ConnectionAborted.IsCancellationRequested);
        Assert.Equal(2, (await given.Task.WaitAsync(deadline.Token)).Number);
        await portal.UntilAsync(cluster, s => !s.Nodes[0].Connected);
    }

    private async Task<ClientWebSocket> WelcomedAsync(string cluster, string node, CancellationToken cancellationToken)
    {
        var socket = new ClientWebSocket();
        await using (var enrolled = await TestAgent.ConnectAsync(portal, cluster, node))
            socket.Options.SetRequestHeader("Authorization", "Bearer " + await enrolled.CredentialAsync(portal));
        using var invoker = new HttpMessageInvoker(StalledClientTests.SmallWindow(), disposeHandler: false);
        await socket.ConnectAsync(new UriBuilder(portal.Address) { Scheme = "ws", Path = "/hubs/agent" }.Uri, invoker, cancellationToken);
        var hello = JsonSerializer.Serialize(new AgentHello("test", "0", 0, ""), ContractJson.Default.AgentHello);
        string[] messages =
            ["""{"protocol":"json","version":1}""", $$"""{"type":1,"invocationId":"1","target":"Hello","arguments":[{{hello}}]}"""];
        foreach (var message in messages.Select(m => m + "\x1e"))
            await socket.SendAsync(Encoding.UTF8.GetBytes(message), WebSocketMessageType.Text, endOfMessage: true, cancellationToken);
        var (heard, buffer) = (new StringBuilder(), new byte[4096]);
        while (!heard.ToString().Contains("lastEventSequence", StringComparison.Ordinal))
            heard.Append(Encoding.UTF8.GetString(buffer, 0, (await socket.ReceiveAsync(buffer, cancellationToken)).Count));
        return socket;
    }
}
