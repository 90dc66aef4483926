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
    private readonly ClusterTopology _topology;
    private readonly string _node;
    private HubConnection? _hub;
    private Task _reporting = Task.CompletedTask;
    private long _events;
    private long _revision = 1;
    private int _reports;
    private volatile PreflightFinding[] _faults = [];

    private PlayedNode(ClusterTopology topology, string node) => (_topology, _node) = (topology, node);

    /// <value>Adds to each report what it should have beyond membership and groups.</value>
    public Func<NodeReport, NodeReport> Complete { get; set; } = report => report;

    public static async Task<PlayedNode> StartAsync(Uri portal, HttpClient admin, ClusterTopology topology, string node, CancellationToken cancellationToken)
    {
        var played = new PlayedNode(topology, node);
        using var token = await admin.PostAsJsonAsync("enrollment-tokens", new { cluster = topology.Name, node }, cancellationToken);
        var secret = (await token.Content.ReadFromJsonAsync<CreatedEnrollmentToken>(cancellationToken))!.Secret;
        using var answer = await admin.PostAsJsonAsync("enroll", new EnrollRequest(secret, node, Convert.ToBase64String(played._key.ExportSubjectPublicKeyInfo())), cancellationToken);
        answer.EnsureSuccessStatusCode();
        var address = PortalAddress.Parse(portal.ToString());
        var signIn = new PortalSignIn(address, (await answer.Content.ReadFromJsonAsync<EnrollResponse>(cancellationToken))!.AgentId, played._key);
        played._hub = PortalConnection.Create(address, signIn.TokenAsync, NullLoggerFactory.Instance);
        played._hub.On(nameof(IAgentClient.ApplyRevision), (RevisionEnvelope revision) => { played._revision = revision.Number; });
        played._hub.On(nameof(IAgentClient.Execute), (AgentCommand _) => Task.FromResult(new CommandResult(Ok: true)));
        await played._hub.StartAsync(cancellationToken);
        played._reporting = played.KeepReportingAsync();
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

    /// <summary>Reports a fault of its host at once, as an agent does with any change of state.</summary>
    public Task FailAsync(string detail)
    {
        _faults = [new(PreflightCheck.Time, "bad", detail)];
        return ReportAsync();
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

    private async Task KeepReportingAsync()
    {
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1));
        while (await timer.WaitForNextTickAsync(_stop.Token))
            await ReportAsync();
    }

    public Task ReportAsync()
    {
        var report = Complete(Pictures.Report(_topology, _node, _topology.Nodes[0].Name, _revision, Interlocked.Increment(ref _reports)));
        return _hub!.InvokeAsync(nameof(IAgentHub.Report), report with { At = DateTimeOffset.UtcNow, Preflight = _faults }, _stop.Token);
    }
}
