using System.Diagnostics;
using System.Net.Http.Json;
using System.Net.WebSockets;
using System.Security.Cryptography;
using System.Text.Json;
using ClusterPortal.Agent.Host.Peers.Portal;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Benchmarks.Fleet;

/// <summary>An agent as the portal sees it, with the real one's sign-in, pace, time limits and retries. It has no disk.</summary>
internal sealed class FleetAgent(Guid id, ECDsa key, NodeReport state, HttpClient http) : IDisposable
{
    private static readonly EndlessRetry Retry = new(TimeSpan.FromMilliseconds(100), TimeSpan.FromSeconds(5));

    private readonly SemaphoreSlim _changed = new(0);
    private readonly long _began = Stopwatch.GetTimestamp();
    private volatile NodeReport _state = state with { RevisionNumber = 0 };
    private long _reports;
    private long _events;
    private long _stored;
    private int _keys;

    /// <value>It changes to another one within a second.</value>
    public required Uri Portal { get; set; }

    /// <value>Where it is connected and has reported; null: nowhere.</value>
    public Uri? ReportsTo { get; private set; }

    public int Connections { get; private set; }

    public bool HasUnstoredEvents => Volatile.Read(ref _stored) < Volatile.Read(ref _events);

    public void Record(int events) => Interlocked.Add(ref _events, events);

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        for (long failures = 0; !cancellationToken.IsCancellationRequested; failures++)
        {
            try
            {
                await ConnectedAsync(Portal, cancellationToken);
            }
            catch (Exception e)
                when (e is HttpRequestException or WebSocketException or IOException or TimeoutException or OperationCanceledException)
            {
                // It tries again.
            }

            (failures, ReportsTo) = (ReportsTo is null ? failures : 0, null);
            await Task.Delay(Retry.Delay(failures), cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    public void Dispose() => _changed.Dispose();

    private async Task ConnectedAsync(Uri portal, CancellationToken cancellationToken)
    {
        var pacer = new ReportPacer();
        using var hub = new HubSocket((method, argument) =>
        {
            if (method is nameof(IAgentClient.SetPace))
                pacer.Follow(argument.Deserialize(ContractJson.Default.ReportPace)!);
            else if (method is nameof(IAgentClient.ApplyRevision))
                Apply(argument.Deserialize(ContractJson.Default.RevisionEnvelope));
        });
        await SignInAsync(hub, portal, cancellationToken);
        Connections++;
        while (portal == Portal && !hub.Reading.IsCompleted)
        {
            var now = _state;
            var turn = pacer.Next(now, Stopwatch.GetElapsedTime(_began));
            if (turn is ReportTurn.Alive)
                await hub.SendAsync(nameof(IAgentHub.Alive));
            if (turn is ReportTurn.Report)
            {
                var report = JsonSerializer.Serialize(FleetSamples.Grown(now, ++_reports), ContractJson.Default.NodeReport);
                await hub.InvokeAsync(nameof(IAgentHub.Report), report);
            }

            ReportsTo = portal;
            if (HasUnstoredEvents)
                Volatile.Write(ref _stored, (await hub.InvokeAsync(nameof(IAgentHub.Events), Unstored())).GetInt64());
            await Task.Delay(100, cancellationToken);
            await _changed.WaitAsync(900, cancellationToken);
        }
    }

    private async Task SignInAsync(HubSocket hub, Uri portal, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(TimeSpan.FromSeconds(10));
        using var answer = await http.PostAsync(new Uri(portal, $"api/v1/agents/{id:D}/challenge"), content: null, limit.Token);
        var nonce = (await answer.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<ChallengeResponse>(limit.Token))!.Nonce;
        await hub.ConnectAsync(new Uri(portal, "hubs/agent"), $"{id:D}.{nonce}.{PortalSignIn.Sign(id, nonce, key)}", http, limit.Token);
        var hello = new AgentHello("bench", "1", _state.RevisionNumber, _state.RevisionHash)
        {
            KeyGeneration = _keys,
            TakesPace = true,
        };
        var welcome = (await hub.InvokeAsync(nameof(IAgentHub.Hello), JsonSerializer.Serialize(hello, ContractJson.Default.AgentHello)))
            .Deserialize(ContractJson.Default.AgentWelcome)!;
        Volatile.Write(ref _stored, welcome.LastEventSequence);
        _keys = welcome.Keys.Generation;
        Apply(welcome.Revision);
    }

    private void Apply(RevisionEnvelope? revision)
    {
        if (revision is null)
            return;
        _state = _state with { RevisionNumber = revision.Number, RevisionHash = revision.Hash };
        _changed.Release();
    }

    private string Unstored() => JsonSerializer.Serialize(
        [
            .. Enumerable.Range((int)_stored + 1, (int)(Volatile.Read(ref _events) - _stored)).Select(sequence => new NodeEvent
            {
                Sequence = sequence,
                Order = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() * 1_000,
                At = DateTimeOffset.UtcNow,
                Kind = EventKind.PathUp,
                Data = new Dictionary<string, string>(StringComparer.Ordinal) { ["peer"] = "n1", ["path"] = "lan" },
            }),
        ],
        ContractJson.Default.ListNodeEvent);
}
