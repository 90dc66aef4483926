using System.Net.Http.Json;
using System.Security.Cryptography;
using ClusterPortal.Agent.Host.Peers.Portal;
using ClusterPortal.Server.Agents;
using ClusterPortal.Shared.Contracts;
using Microsoft.AspNetCore.SignalR.Client;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterPortal.Server.Tests;

/// <summary>An enrolled identity with the agent's own connection, driven by hand.</summary>
public sealed class TestAgent : IAsyncDisposable
{
    private readonly ECDsa _key;

    private TestAgent(ECDsa key, EnrollResponse identity, HubConnection hub)
    {
        (_key, Identity, Hub) = (key, identity, hub);
        Hub.Closed += _ =>
        {
            Closed.TrySetResult();
            return Task.CompletedTask;
        };
    }

    public EnrollResponse Identity { get; }

    public HubConnection Hub { get; }

    public TaskCompletionSource Closed { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public static async Task<string> TokenAsync(PortalFixture portal, string cluster, string? node, string kind = "agent")
    {
        using var admin = portal.Admin();
        using var answer = await admin.PostAsJsonAsync("/api/v1/enrollment-tokens", new { cluster, node, kind });
        Assert.True(answer.IsSuccessStatusCode, await answer.Content.ReadAsStringAsync());
        return (await answer.Content.ReadFromJsonAsync<CreatedEnrollmentToken>())!.Secret;
    }

    public static string PublicKey(ECDsa key) => Convert.ToBase64String(key.ExportSubjectPublicKeyInfo());

    public static async Task<HttpResponseMessage> EnrolAsync(PortalFixture portal, string token, string node, ECDsa key)
    {
        using var client = portal.Anonymous();
        return await client.PostAsJsonAsync("/api/v1/enroll", new EnrollRequest(token, node, PublicKey(key)));
    }

    public static async Task<TestAgent> ConnectAsync(PortalFixture portal, string cluster, string node, string kind = "agent") =>
        await ConnectWithAsync(portal, await TokenAsync(portal, cluster, node, kind), node);

    public static async Task<TestAgent> ConnectWithAsync(PortalFixture portal, string token, string node)
    {
        var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var answer = await EnrolAsync(portal, token, node, key);
        Assert.True(answer.IsSuccessStatusCode, await answer.Content.ReadAsStringAsync());
        var identity = (await answer.Content.ReadFromJsonAsync<EnrollResponse>())!;
        var address = PortalAddress.Parse(portal.Address.ToString());
        var signIn = new PortalSignIn(address, identity.AgentId, key);
        var agent = new TestAgent(key, identity, PortalConnection.Create(address, signIn.TokenAsync, NullLoggerFactory.Instance));
        await agent.Hub.StartAsync();
        // The handshake ends before the hub admits the connection.
        var connections = portal.Services.GetRequiredService<AgentConnections>();
        await Wait.UntilAsync(() => connections.Of(identity.AgentId) is not null || agent.Closed.Task.IsCompleted, $"{node} is admitted");
        return agent;
    }

    /// <summary>Another connection with this identity.</summary>
    public async Task<TestAgent> CopyAsync(PortalFixture portal)
    {
        var key = ECDsa.Create(_key.ExportParameters(includePrivateParameters: true));
        var address = PortalAddress.Parse(portal.Address.ToString());
        var signIn = new PortalSignIn(address, Identity.AgentId, key);
        var copy = new TestAgent(key, Identity, PortalConnection.Create(address, signIn.TokenAsync, NullLoggerFactory.Instance));
        await copy.Hub.StartAsync();
        return copy;
    }

    /// <summary>A credential for a connection of the test's own making.</summary>
    public ValueTask<string?> CredentialAsync(PortalFixture portal) =>
        new PortalSignIn(PortalAddress.Parse(portal.Address.ToString()), Identity.AgentId, _key).TokenAsync(CancellationToken.None);

    public Task<AgentWelcome> HelloAsync(long revision = 0, string hash = "") =>
        Hub.InvokeAsync<AgentWelcome>(nameof(IAgentHub.Hello), new AgentHello("test", "0", revision, hash));

    public Task<long> EventsAsync(params NodeEvent[] events) => Hub.InvokeAsync<long>(nameof(IAgentHub.Events), (IReadOnlyList<NodeEvent>)events);

    public Task ReportAsync(NodeReport report) => Hub.InvokeAsync(nameof(IAgentHub.Report), report);

    public static NodeReport Report(string node, long sequence, bool standby = false) => new()
    {
        Node = node,
        Incarnation = "1",
        Sequence = sequence,
        At = DateTimeOffset.UtcNow,
        AgentVersion = "test",
        Membership = new MembershipReport { Standby = standby },
    };

    public static NodeEvent Event(long sequence, string kind, long order = 0, params (string Name, string Value)[] data) => new()
    {
        Sequence = sequence,
        Order = order == 0 ? sequence : order,
        At = DateTimeOffset.UtcNow,
        Kind = kind,
        Data = data.ToDictionary(d => d.Name, d => d.Value, StringComparer.Ordinal),
    };

    public async ValueTask DisposeAsync()
    {
        await Hub.DisposeAsync();
        _key.Dispose();
    }
}
