using System.Text.Json.Nodes;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Host.State.Events;
using ClusterPortal.Benchmarks.Fleet;

namespace ClusterPortal.Benchmarks.Agents;

/// <summary>A portal with a database of its own for a running pair. The hosts reach it over a Unix socket.</summary>
internal sealed class AdoptingPortal : IAsyncDisposable
{
    private static readonly int[] Hosts = [1, 2];

    private readonly TemporaryFolder _folder = new();

    /// <param name="options">More words for its command line.</param>
    public AdoptingPortal(string program, params string[] options) =>
        Portal = new BenchPortal(program, Database, _folder.Path, isFirst: true) { Options = ["--UnixSocket", Socket, .. options] };

    public BenchDatabase Database { get; } = new();

    public BenchPortal Portal { get; }

    private string Socket => _folder["socket"];

    public async Task StartAsync()
    {
        await Database.StartAsync();
        await Portal.StartAsync(CancellationToken.None);
        await Portal.ReadyAsync(CancellationToken.None);
    }

    public async Task AdoptAsync(AgentCluster cluster)
    {
        foreach (var host in Hosts)
        {
            var request = new JsonObject { ["cluster"] = StateOf(cluster, host).ReadIdentity()!.Cluster, ["kind"] = "adopt" };
            var made = await Portal.AskAsync(HttpMethod.Post, "enrollment-tokens", $"{request}", etag: null, CancellationToken.None);
            await File.WriteAllTextAsync(_folder["adoption"], (string?)JsonNode.Parse(made.Body)!["secret"]);
            cluster.Command(host, $"adopt --portal unix:{Socket} --token-file {_folder["adoption"]}");
        }

        await ExpectAllEventsAsync(cluster);
    }

    /// <summary>
    /// Waits until the portal has stored each node's events up to its newest, without a gap. Moves in quick succession leave it far
    /// behind, so it fails only when no more events arrive.
    /// </summary>
    public async Task ExpectAllEventsAsync(AgentCluster cluster)
    {
        foreach (var state in Hosts.Select(host => StateOf(cluster, host)))
        {
            var node = state.ReadIdentity()!.Node;
            var newest = EventSpool.Latest(state.EventsFolder).First().Sequence;
            var query = $"SELECT count(*) FROM events WHERE node = '{node}' AND sequence <= {newest}";
            for (var stored = await Database.NumberAsync(query); stored < newest; stored = await Database.NumberAsync(query))
            {
                await Wait.UntilAsync(async () => await Database.NumberAsync(query) > stored,
                    () => $"the portal still has only {stored} of the {newest} events of {node}\n{cluster.Logs()}", pauseMs: 2_000);
            }

            Console.WriteLine($"The portal has all {newest} events of {node}.");
        }
    }

    public async ValueTask DisposeAsync()
    {
        Portal.Dispose();
        await Database.DisposeAsync();
        _folder.Dispose();
    }

    private static StateDirectory StateOf(AgentCluster cluster, int host) => StateDirectory.Open(cluster.StateOf(host));
}
