using System.Text.Json.Nodes;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Files;
using ClusterPortal.Client.Shell.Portal;
using ClusterPortal.Client.Shell.Verbs;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Shell.PortalCommands;

/// <summary>Reads a cluster through a portal's REST API.</summary>
internal sealed class PortalReader(Session session) : IClusterReader
{
    public string Source => "portal";

    public string? OwnNodeIn(string cluster) => ThisNode.Read() is { } own && own.Cluster == cluster ? own.Name : null;

    public async Task<StatusReading> StatusAsync(bool withFailovers)
    {
        try
        {
            return await ReadStatusAsync(withFailovers);
        }
        catch (Exception e) when (e is not CliException && Session.Explain(e) is not null)
        {
            throw Session.Explain(e)!;
        }
    }

    public async Task<DateTimeOffset?> TokenEndAsync() => (DateTimeOffset?)(await session.Portal.GetAsync("me"))["tokenEndsAt"];

    public async Task<ClusterView> ViewAsync() => ViewOf(await StatusOfAsync(await session.ClusterAsync()));

    public async Task<JsonObject> TopologyAsync() => (await GetAsync("/topology")).AsObject();

    public async Task<IEnumerable<ClusterVip>> VipsAsync()
    {
        if (session.NamedCluster is { } named)
            await session.Portal.GetAsync(Session.PathOf(named)); // an unknown name is an error, and not an empty list
        var summaries = await session.Portal.GetAsync("clusters");
        return from summary in summaries.AsArray()
               let cluster = $"{summary?["cluster"]?["name"]}"
               where cluster == (session.NamedCluster ?? cluster)
               from list in (string[])["addresses", "idleAddresses"]
               from vip in summary?[list]?.AsArray() ?? []
               select new ClusterVip(cluster, $"{vip?["address"]}", (string?)vip?["node"]);
    }

    public async Task<JsonArray> EventsAsync(EventFilter filter) =>
        await new PortalEvents(session, await session.ClusterAsync()).ReadAsync(filter);

    public async Task FollowEventsAsync(EventFilter filter, Action<JsonNode> take) =>
        await new PortalEvents(session, await session.ClusterAsync()).FollowAsync(filter, take);

    public async Task<KnownRows> FailoversAsync() => new((await GetAsync("/status"))["failovers"]?.AsArray() ?? [], Gaps: []);

    public Task<JsonNode> ReadinessAsync() => GetAsync("/readiness");

    public async Task<KnownRows> RevisionsAsync(int limit) =>
        new((await GetAsync("/revisions" + PortalRequest.Query(("limit", limit)))).AsArray(), Gaps: []);

    public async Task<JsonArray> ChangesAsync(long revision) =>
        (await GetAsync(FormattableString.Invariant($"/revisions/{revision}/diff"))).AsArray();

    public Task<JsonNode> ConnectionsAsync(string service, ConnectionFilter filter)
    {
        var query = FormattableString.Invariant(
            $"limit={filter.Limit}&client={Escaped(filter.Client)}&realServer={Escaped(filter.RealServer)}&state={Escaped(filter.State)}");
        return GetAsync($"/virtual-services/{PortalRequest.Segment(service)}/connections?{query}");
    }

    public async Task<JsonNode> PreviewAsync(WhatIfQuestion question) =>
        await session.Portal.PostAsync(await session.ClusterAsync() + "/preview", CliJson.Write(question));

    public async Task<(string Name, byte[] Content)> ReportAsync() =>
        await session.Portal.DownloadAsync(await session.ClusterAsync() + "/report", "application/gzip");

    public async Task<(ClusterTopology Topology, ExportStamp Stamp)> ExportTopologyAsync(long? revision)
    {
        var (files, bases, seen) = await ExportAsync("json", revision);
        var json = $"{files.FirstOrDefault()?["text"]}";
        var topology = CanonicalJson.Parse(json).Topology
            ?? throw new CliException(ExitCode.Invalid, "This command does not know all of the fields. Upgrade it, or give --format json.");
        var stamp = ExportStamp.OfContent(json);
        bases.Exported(stamp, seen);
        return (topology, stamp);
    }

    public async Task<JsonArray> ExportFilesAsync(string format, long? revision)
    {
        var (files, bases, seen) = await ExportAsync(format, revision);
        if (format == "json")
            bases.ExportedAsJson(seen);
        return files;
    }

    private static string Escaped(string? value) => Uri.EscapeDataString(value ?? "");

    /// <summary>Reports age by the portal's clock, which may have gone on since it made the snapshot.</summary>
    private static ClusterView ViewOf(PortalAnswer answer)
    {
        var status = CliJson.Read<ClusterStatus>(answer.Json);
        return ClusterView.Of(status, answer.Date > status.At ? answer.Date.Value : status.At);
    }

    private async Task<JsonNode> GetAsync(string belowCluster) =>
        await session.Portal.GetAsync(await session.ClusterAsync() + belowCluster);

    private Task<PortalAnswer> StatusOfAsync(string clusterPath) => session.Portal.SendAsync(new(HttpMethod.Get, clusterPath + "/status"));

    private async Task<StatusReading> ReadStatusAsync(bool withFailovers)
    {
        var cluster = session.NamedCluster;
        if (cluster is null)
        {
            var all = (await session.Portal.GetAsync("clusters")).AsArray();
            if (all.Count != 1)
                return new StatusReading.OfFleet(all);
            cluster = $"{all[0]?["cluster"]?["name"]}";
        }

        var answer = await StatusOfAsync(Session.PathOf(cluster));
        var view = ViewOf(answer);
        answer.Json["verdict"] = CliJson.Write(view.Verdict);
        return new StatusReading.OfCluster(() => answer.Json, view, withFailovers ? view.Status.Failovers : [], Agent: null);
    }

    /// <returns>With the revision that the user has now seen.</returns>
    private async Task<(JsonArray Files, FileBases Bases, ExportStamp? Seen)> ExportAsync(string format, long? revision)
    {
        var cluster = await session.ClusterAsync();
        // Asked before the export, so that a change in between counts as a later one.
        var current = await session.Portal.SendAsync(new(HttpMethod.Get, cluster));
        var files = await session.Portal.GetAsync($"{cluster}/export/{format}{PortalRequest.Query(("revision", revision))}");
        var seen = revision is { } number ? await LaterChanges.TryStampOfAsync(session, cluster, number) : ExportStamp.Parse(current.ETag);
        return (files.AsArray(), Session.BasesOf(current), seen);
    }
}
