using System.Diagnostics;
using System.Text.Json;
using System.Threading.Channels;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Benchmarks.Fleet;

/// <summary>What an administrator's changes take.</summary>
internal sealed class ChangeRows(BenchPortal portal, FleetOptions options, CancellationToken cancellationToken)
{
    private const int WarmUps = 5;

    private int _weight = 1;

    /// <summary>From the start of a PUT until the live hub shows every node on the new revision.</summary>
    public async Task<FormattableString> AcknowledgementAsync()
    {
        var shown = Channel.CreateUnbounded<long>();
        using var http = new HttpClient();
        using var hub = new HubSocket((_, status) => shown.Writer.TryWrite(status.GetProperty("nodes").EnumerateArray()
            .Min(n => n.TryGetProperty("report", out var report) ? report.GetProperty("revisionNumber").GetInt64() : 0)));
        await hub.ConnectAsync(new Uri(portal.Url, "hubs/live"), portal.Token, http, cancellationToken);
        await hub.StreamAsync("Cluster", "\"c0\"");
        var etag = (await portal.AskAsync(HttpMethod.Get, "clusters/c0", json: null, etag: null, cancellationToken)).ETag;
        List<double> took = [];
        for (var i = 0; i < WarmUps + options.Saves; i++)
        {
            await Task.Delay(Random.Shared.Next(250, 450), cancellationToken);
            var document = CanonicalJson.Write(FleetSamples.Topology("c0", options.Nodes, weight: ++_weight));
            var began = Stopwatch.GetTimestamp();
            (var saved, etag) = await portal.AskAsync(HttpMethod.Put, "clusters/c0/topology", document, etag, cancellationToken);
            var revision = JsonElement.Parse(saved).GetProperty("number").GetInt64();
            for (long least = 0; least < revision;)
                least = await shown.Reader.ReadAsync(cancellationToken);
            took.Add(Stopwatch.GetElapsedTime(began).TotalMilliseconds);
        }

        took = [.. took.Skip(WarmUps).Order()];
        return $"median {took[took.Count / 2]:0} ms, p99 {took[(int)Math.Ceiling(took.Count * 0.99) - 1]:0} ms of {took.Count} saves";
    }

    /// <summary>The median of three PUTs, after one that warms up.</summary>
    public async Task<FormattableString> WeightAsync(int services)
    {
        string Document() => CanonicalJson.Write(FleetSamples.Topology($"large{services}", nodes: 2, services, servers: 2, ++_weight));
        var etag = (await portal.AskAsync(HttpMethod.Post, "clusters", Document(), etag: null, cancellationToken)).ETag;
        List<double> spent = [];
        for (var i = 0; i < 4; i++)
        {
            var (document, before) = (Document(), portal.CpuMs);
            etag = (await portal.AskAsync(HttpMethod.Put, $"clusters/large{services}/topology", document, etag, cancellationToken)).ETag;
            await Task.Delay(1_500, cancellationToken); // what follows a save counts too
            spent.Add(portal.CpuMs - before);
        }

        return $"{spent.Skip(1).Order().ElementAt(1) / 1_000:0.00} s of CPU";
    }

    /// <summary>Probes are enrolled, because they replace no agent.</summary>
    public async Task<FormattableString> EnrolmentAsync(string publicKey)
    {
        const int Count = 20;
        var before = 0.0;
        for (var i = -WarmUps; i < Count; i++)
        {
            before = i == 0 ? portal.CpuMs : before;
            var token = await portal.AskAsync(
                HttpMethod.Post, "enrollment-tokens", """{"cluster":"c0","kind":"probe"}""", etag: null, cancellationToken);
            var request = new EnrollRequest(JsonElement.Parse(token.Body).GetProperty("secret").GetString()!, "probe", publicKey);
            var json = JsonSerializer.Serialize(request, ContractJson.Default.EnrollRequest);
            await portal.AskAsync(HttpMethod.Post, "enroll", json, etag: null, cancellationToken);
        }

        return $"{(portal.CpuMs - before) / Count:0} ms of CPU, with the token and the idle fleet's share";
    }
}
