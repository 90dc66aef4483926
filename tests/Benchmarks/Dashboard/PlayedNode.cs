using System.Net.Http.Json;
using System.Security.Cryptography;
using ClusterPortal.Agent.Host.Peers.Portal;
using ClusterPortal.Server.Tests;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.AspNetCore.SignalR.Client;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterPortal.Benchmarks.Dashboard;

/// <summary>Speaks to the portal as an agent does: a report a second with counters that have grown, and events when told to.</summary>
internal sealed class PlayedNode : IAsyncDisposable
{
    private readonly ECDsa _key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
    private readonly CancellationTokenSource _stop = new();
    private readonly string _node;
    private HubConnection? _hub;
    private Task _reporting = Task.CompletedTask;
    private long _events;

    private PlayedNode(string node) => _node = node;

    public static async Task<PlayedNode> StartAsync(Uri portal, HttpClient admin, ClusterTopology topology, string node, CancellationToken cancellationToken)
    {
        var played = new PlayedNode(node);
        using var token = await admin.PostAsJsonAsync("enrollment-tokens", new { cluster = topology.Name, node }, cancellationToken);
        var secret = (await token.Content.ReadFromJsonAsync<CreatedEnrollmentToken>(cancellationToken))!.Secret;
        using var answer = await admin.PostAsJsonAsync("enroll", new EnrollRequest(secret, node, Convert.ToBase64String(played._key.ExportSubjectPublicKeyInfo())), cancellationToken);
        answer.EnsureSuccessStatusCode();
        var address = PortalAddress.Parse(portal.ToString());
        var signIn = new PortalSignIn(address, (await answer.Content.ReadFromJsonAsync<EnrollResponse>(cancellationToken))!.AgentId, played._key);
        played._hub = PortalConnection.Create(address, signIn.TokenAsync, NullLoggerFactory.Instance);
        await played._hub.StartAsync(cancellationToken);
        played._reporting = played.ReportAsync(topology);
        return played;
    }

    /// <summary>Tells of links that went down, each with a name of its own.</summary>
    public Task TellAsync(IEnumerable<string> links, CancellationToken cancellationToken)
    {
        IReadOnlyList<NodeEvent> events =
        [
            .. links.Select(link => new NodeEvent
            {
                Sequence = ++_events,
                Order = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() * 1_000,
                At = DateTimeOffset.UtcNow,
                Kind = EventKind.PathDown,
                Data = new SortedDictionary<string, string>(StringComparer.Ordinal) { ["peer"] = "n1", ["path"] = link, ["sinceMs"] = "1000" },
            }),
        ];
        return _hub!.InvokeAsync<long>(nameof(IAgentHub.Events), events, cancellationToken);
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _reporting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (_hub is not null)
            await _hub.DisposeAsync();
        _key.Dispose();
        _stop.Dispose();
    }

    private async Task ReportAsync(ClusterTopology topology)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1));
        for (var i = 1; await timer.WaitForNextTickAsync(_stop.Token); i++)
        {
            var report = Pictures.Report(topology, _node, topology.Nodes[0].Name, revision: 1, sequence: i) with { At = DateTimeOffset.UtcNow };
            await _hub!.InvokeAsync(nameof(IAgentHub.Report), report, _stop.Token);
        }
    }
}
