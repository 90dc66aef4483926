using System.Security.Cryptography;
using System.Text.Json;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Benchmarks.Fleet;

/// <summary>Clusters and their running agents, all from one address and with one key.</summary>
internal sealed class SimulatedFleet(FleetOptions options) : IAsyncDisposable
{
    private readonly ECDsa _key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
    private readonly HttpClient _http = new(new SocketsHttpHandler { PooledConnectionLifetime = TimeSpan.Zero });
    private readonly CancellationTokenSource _stop = new();
    private readonly List<Task> _running = [];

    /// <value>Ordered by cluster and node.</value>
    public List<FleetAgent> Agents { get; } = [];

    public string PublicKey => Convert.ToBase64String(_key.ExportSubjectPublicKeyInfo());

    /// <summary>The agents are written into the database: enrolling thousands takes too long.</summary>
    public async Task StartAsync(BenchPortal portal, BenchDatabase database, CancellationToken cancellationToken)
    {
        for (var i = 0; i < Math.Max(1, options.Agents / options.Nodes); i++)
        {
            var document = CanonicalJson.Write(FleetSamples.Topology($"c{i}", options.Nodes, servers: options.Servers));
            await portal.AskAsync(HttpMethod.Post, "clusters", document, etag: null, cancellationToken);
        }

        await database.SqlAsync(
            $"""
            INSERT INTO agents (id, cluster_id, node, kind, public_key, enrolled_at)
            SELECT gen_random_uuid(), id, 'n' || n, 'agent', '{PublicKey}', now() FROM clusters, generate_series(1, {options.Nodes}) n;
            NOTIFY portal, 'agents all'
            """);
        var topology = FleetSamples.Topology("c", options.Nodes, servers: options.Servers);
        var states = topology.Nodes.ToDictionary(n => n.Name, n => FleetSamples.Report(topology, n.Name), StringComparer.Ordinal);
        foreach (var row in (await database.SqlAsync("SELECT id, node FROM agents ORDER BY cluster_id, node")).Split('\n'))
            Agents.Add(new(Guid.Parse(row[..36]), _key, states[row[37..]], _http) { Portal = portal.Url });
        foreach (var some in Agents.Chunk(50))
        {
            _running.AddRange(some.Select(a => Task.Run(() => a.RunAsync(_stop.Token), _stop.Token)));
            await UntilSettledAsync(some, cancellationToken);
        }
    }

    /// <summary>Every other agent, so that no cluster is on one portal.</summary>
    public async Task MoveHalfAsync(BenchPortal to, CancellationToken cancellationToken)
    {
        foreach (var agent in Agents.Where((_, i) => i % 2 == 1))
            agent.Portal = to.Url;
        await UntilSettledAsync(cancellationToken);
    }

    /// <summary>Every agent reports, and its events are stored.</summary>
    public Task UntilSettledAsync(CancellationToken cancellationToken) => UntilSettledAsync(Agents, cancellationToken);

    /// <summary>How many agents the portal shows as fresh and on their cluster's revision.</summary>
    public static async Task<int> ShownAsync(BenchPortal portal, CancellationToken cancellationToken)
    {
        var answer = await portal.AskAsync(HttpMethod.Get, "clusters", json: null, etag: null, cancellationToken);
        using var overview = JsonDocument.Parse(answer.Body);
        return overview.RootElement.EnumerateArray().Sum(c => c.GetProperty("agentsOnRevision").GetInt32());
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await Task.WhenAll(_running).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Agents.ForEach(a => a.Dispose());
        _http.Dispose();
        _key.Dispose();
        _stop.Dispose();
    }

    private async Task UntilSettledAsync(IReadOnlyList<FleetAgent> agents, CancellationToken cancellationToken)
    {
        while (agents.Any(a => a.ReportsTo != a.Portal || a.HasUnstoredEvents))
        {
            await Task.Delay(100, cancellationToken);
            if (_running.Find(t => t.IsFaulted) is { } failed)
                await failed;
        }
    }
}
