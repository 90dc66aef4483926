using System.Text.Json;
using System.Text.Json.Nodes;
using ClusterPortal.Agent.Operations.Editing;
using ClusterPortal.Agent.Operations.Planning;
using ClusterPortal.Server.Admission;
using ClusterPortal.Server.Agents;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live;
using ClusterPortal.Server.Planning;
using ClusterPortal.Server.Topologies;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.AspNetCore.Mvc;

namespace ClusterPortal.Server.Api;

/// <summary>The parts of a topology one by one. Each change is a change of the whole: validated, one revision, under the topology's ETag.</summary>
public static class PartsApi
{
    private const string RealServers = "realServers";

    /// <summary>How often an addition is made again after other changes have come first.</summary>
    private const int MostAttempts = 20;

    public static void Map(RouteGroupBuilder api)
    {
        Map<Node>(api, "nodes", "nodes", "node");
        Map<HeartbeatPath>(api, "paths", "paths", "heartbeat path");
        Map<VirtualService>(api, "virtual-services", "virtualServices", "virtual service");
        Map<Group>(api, "groups", "groups", "group");
        Map<FenceDevice>(api, "fence-devices", "fenceDevices", "fence device");
        Map<PingGroup>(api, "ping-groups", "pingGroups", "ping group");
        var servers = api.MapGroup("/clusters/{cluster}/virtual-services/{service}/real-servers").WithTags("Topology parts")
            .WithMetadata(new GivesETag());
        servers.MapGet("/", (string cluster, string service, LiveClusters live, HttpContext http) => All(cluster, RealServers, service, live, http))
            .WithSummary("List the real servers of a virtual service").RequireAuthorization(Roles.Viewer).Produces<IReadOnlyList<RealServer>>();
        MapOne<RealServer>(servers, RealServers, "real server", (name, route) => new(RealServers, name, route["service"]?.ToString()));
    }

    private static void Map<T>(RouteGroupBuilder api, string route, string list, string what)
        where T : notnull
    {
        var parts = api.MapGroup($"/clusters/{{cluster}}/{route}").WithTags("Topology parts")
            .WithMetadata(new GivesETag());
        parts.MapGet("/", (string cluster, LiveClusters live, HttpContext http) => All(cluster, list, parent: null, live, http))
            .WithSummary($"List each {what}").RequireAuthorization(Roles.Viewer).Produces<IReadOnlyList<T>>();
        MapOne<T>(parts, list, what, (name, _) => new(list, name));
    }

    private static void MapOne<T>(RouteGroupBuilder parts, string list, string what, Func<string, RouteValueDictionary, PartAddress> at)
        where T : notnull
    {
        var example = Examples.Part(list);
        parts.WithMetadata(new ParameterExample("name", example.Name));
        parts.MapGet("/{name}", (string cluster, string name, LiveClusters live, HttpContext http) => One(cluster, at(name, http.Request.RouteValues), live, http))
            .WithSummary($"Get a {what}").RequireAuthorization(Roles.Viewer).Produces<T>();
        parts.MapPut("/{name}",
            (string cluster, string name, HttpContext http, [AsParameters] PartChange how) =>
                PutAsync(cluster, http, how, at(name, http.Request.RouteValues)))
            .WithMetadata(new BodyExample(example.Added), new ParameterExample("name", example.AddedName))
            .WithSummary($"Add or replace a {what}").RequireAuthorization(Roles.Admin).Accepts<T>("application/json").Produces<RevisionInfo>()
            .WithMetadata(new WantsIfMatch(OrNew: true), new TakesReason());
        parts.MapPatch("/{name}",
            (string cluster, string name, HttpContext http, [AsParameters] PartChange how) =>
                ChangeAsync(cluster, at(name, http.Request.RouteValues), http, how, (document, body) =>
                    document.Merge(at(name, http.Request.RouteValues), body!) ? null : NotThere(at(name, http.Request.RouteValues))))
            .WithMetadata(new BodyExample(example.Patch))
            .WithSummary($"Change fields of a {what}").WithDescription("JSON merge patch (RFC 7396).")
            .RequireAuthorization(Roles.Admin).Accepts<T>("application/merge-patch+json", "application/json").Produces<RevisionInfo>().WithMetadata(new WantsIfMatch(), new TakesReason());
        parts.MapDelete("/{name}", (string cluster, string name, HttpContext http, [AsParameters] PartChange how, bool force = false) =>
                ChangeAsync(cluster, at(name, http.Request.RouteValues), http, how, (document, _) =>
                    Remove(document, at(name, http.Request.RouteValues),
                        force || how.DryRun ? null : how.Live.Find(cluster)?.Snapshots.Now)))
            .WithSummary($"Remove a {what}").WithDescription("Refused while it holds VIPs, unless force=true. The error says what would happen to them.").RequireAuthorization(Roles.Admin).Produces<RevisionInfo>().WithMetadata(new WantsIfMatch(), new TakesReason());
    }

    private static IResult All(string cluster, string list, string? parent, LiveClusters live, HttpContext http)
    {
        if (live.Find(cluster)?.Head is not { } head)
            return Problems.NoCluster(cluster);
        http.Response.Headers.ETag = head.ETag;
        return new DocumentParts(Secrets.Hide(head.Topology)).List(list, parent) is { } found
            ? TypedResults.Text(found.ToJsonString(), "application/json")
            : Problems.NotFound($"Cluster \"{cluster}\" has no virtual service \"{parent}\".");
    }

    private static IResult One(string cluster, PartAddress address, LiveClusters live, HttpContext http)
    {
        if (live.Find(cluster)?.Head is not { } head)
            return Problems.NoCluster(cluster);
        http.Response.Headers.ETag = head.ETag;
        return new DocumentParts(Secrets.Hide(head.Topology)).Find(address) is { } found
            ? TypedResults.Text(found.ToJsonString(), "application/json")
            : Problems.Of(NotThere(address));
    }

    /// <summary>With If-None-Match: *, only the part must be new, so several machines can add themselves at once.</summary>
    private static async Task<IResult> PutAsync(string cluster, HttpContext http, PartChange how, PartAddress address)
    {
        if (http.IfMatchOrNew() is not { Value: null, Error: null })
            return await ChangeAsync(cluster, address, http, how, (document, body) => Put(document, address, body!));
        var part = await BodyAsync(http);
        if (part.Error is { } unreadable)
            return Problems.Of(unreadable);
        for (var attempt = 1; ; attempt++)
        {
            if (how.Live.Find(cluster)?.Head is not { } head)
                return Problems.NoCluster(cluster);
            if (new DocumentParts(head.Topology).Find(address) is not null)
                return Problems.Of(PortalError.Of(Codes.PreconditionFailed, $"\"{address.Name}\" exists. To replace it, send If-Match."));
            var result = await ChangeAsync(head, head.ETag, http, how, document => Put(document, address, Copy(part.Value!)));
            if (result is not IStatusCodeHttpResult { StatusCode: StatusCodes.Status412PreconditionFailed } || attempt == MostAttempts)
                return result;
        }

        static JsonObject Copy(JsonObject entry) => entry.DeepClone().AsObject();
    }

    private static async Task<IResult> ChangeAsync(
        string cluster, PartAddress part, HttpContext http, PartChange how, Func<DocumentParts, JsonObject?, PortalError?> change)
    {
        if (how.Live.Find(cluster) is not { } there)
            return Problems.NoCluster(cluster);
        var etag = how.DryRun ? Answers.Ok(there.Head.ETag) : http.IfMatch();
        if (etag.Error is { } missing)
            return Problems.Of(missing);
        if ((await how.Loader.FindAsync(cluster, etag.Value!, http.RequestAborted))?.Head is not { } head)
            return Problems.NoCluster(cluster);
        var body = await BodyAsync(http);
        if (body.Error is { } unreadable)
            return Problems.Of(unreadable);
        return await ChangeAsync(head, etag.Value!, http, how, document => change(document, body.Value), StopNamedBy(part, body.Value));
    }

    private static async Task<IResult> ChangeAsync(
        ClusterHead head, string etag, HttpContext http, PartChange how, Func<DocumentParts, PortalError?> change,
        NamedStop? namedStop = null)
    {
        var cluster = head.Name;
        var document = new DocumentParts(head.Topology);
        if (change(document) is { } refused)
            return Problems.Of(refused);
        var json = document.Text;
        var parsed = TopologyText.Parse(json, head.Topology);
        if (parsed.Error is { } malformed)
            return Problems.Of(malformed);
        // A patch removes a field by naming it, whereas a PUT may just not know of today's work.
        var meant = HttpMethods.IsPut(http.Request.Method)
            ? new AppliedFile(parsed.Value!, json, Stamp: null).ApplyTo(head.Topology)
            : parsed.Value!;
        if (how.DryRun)
            return TopologyApi.Planned(await how.Plans.PlanAsync(cluster, meant, askNodes: true, http.RequestAborted));
        var edit = new TopologyEdit(http.Actor(), cluster, meant, etag, http.Why());
        var consent = new Consent(how.Allow, how.Accept) { NamedStop = namedStop };
        return await TopologyApi.ChangeAsync(http, how.Admission, edit, consent, isStaged: false);
    }

    /// <param name="body">Null: the part is deleted.</param>
    private static NamedStop? StopNamedBy(PartAddress part, JsonObject? body) => part.List switch
    {
        "groups" when body is null || body["disabled"]?.GetValueKind() == JsonValueKind.True => new(ImpactKind.Group, part.Name),
        "virtualServices" when body is null => new(ImpactKind.Service, part.Name),
        _ => null,
    };

    private static async Task<Answer<JsonObject?>> BodyAsync(HttpContext http)
    {
        if (HttpMethods.IsDelete(http.Request.Method))
            return new(null, null);
        var text = await http.TextAsync();
        if (text.Error is { } error)
            return new(null, error);
        try
        {
            return DocumentParts.Parse(text.Value!) is { } body
                ? new(body, null)
                : Answers.Not<JsonObject?>(Codes.Invalid, $"The body must be a JSON object.", [ValidationProblem.Of("", "not-json", $"The body must be a JSON object.")]);
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            return Answers.Not<JsonObject?>(Codes.Invalid, $"The body is not JSON: {e.Message}", [new("", "not-json", e.Message)]);
        }
    }

    /// <summary>The name in the path counts; a body may repeat it, and may not say another.</summary>
    private static PortalError? Put(DocumentParts document, PartAddress address, JsonObject body)
    {
        if (address.Parent is null)
            body["name"] ??= address.Name;
        if (document.List(address.List, address.Parent) is null)
            return PortalError.Of(Codes.NotFound, $"There is no virtual service \"{address.Parent}\".");
        if (document.KeyOf(body, address.Parent) != address.Name)
            return PortalError.Of(Codes.Invalid, $"The name is \"{address.Name}\" in the path, but \"{document.KeyOf(body, address.Parent)}\" in the body.", [ValidationProblem.Of("/name", "name-mismatch", $"Use the same name in the path and the body, or omit it from the body.")]);
        document.Put(address, body);
        return null;
    }

    /// <param name="status">Asked about what the part holds; null: it is meant, whatever it holds.</param>
    private static PortalError? Remove(DocumentParts document, PartAddress address, ClusterStatus? status) =>
        !document.Remove(address) ? NotThere(address) : status is null ? null : Removal.Refusal(status, address);

    private static PortalError NotThere(PartAddress address) => PortalError.Of(Codes.NotFound, $"There is no \"{address.Name}\" in {(address.Parent is null ? "" : address.Parent + "/")}{address.List}.");

    /// <summary>The services and query parameters of every route that changes a part.</summary>
    private sealed record PartChange(
        LiveClusters Live, ClusterLoader Loader, PlanService Plans, AdmissionService Admission,
        [FromQuery(Name = "dryRun")] bool DryRun = false, [FromQuery(Name = "allow")] string? Allow = null,
        [FromQuery(Name = "accept")] string? Accept = null);
}
