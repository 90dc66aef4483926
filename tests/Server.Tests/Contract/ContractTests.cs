using System.Net;
using System.Net.Http.Json;
using System.Text;
using System.Text.Json.Nodes;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Contract;

/// <summary>Calls every operation that the portal describes, with good, bad and forbidden input. Whatever comes in, no answer is a failure of the portal.</summary>
[Collection(PortalCollection.Name)]
public sealed class ContractTests(PortalFixture portal)
{
    private const string User = "ada";

    private static readonly string[] WithoutCredentials = ["/api/v1/enroll", "/api/v1/agents/{agent}/challenge", "/api/v1/sign-in"];

    /// <summary>What good input may come to where no agent is connected and nothing was done before.</summary>
    private static readonly Dictionary<string, HttpStatusCode> Otherwise = new(StringComparer.Ordinal)
    {
        ["GET /api/v1/clusters/{cluster}/operations/{operation}"] = HttpStatusCode.NotFound,
        ["POST /api/v1/clusters/{cluster}/operations/{operation}/cancel"] = HttpStatusCode.NotFound,
        ["POST /api/v1/clusters/{cluster}/operations/{operation}/cancel/plan"] = HttpStatusCode.NotFound,
        ["POST /api/v1/sign-in"] = HttpStatusCode.Unauthorized,
        ["POST /api/v1/enroll"] = HttpStatusCode.BadRequest, // the example's key is none
        ["POST /api/v1/clusters"] = HttpStatusCode.Conflict, // a spoiled one was good enough
        ["POST /api/v1/import"] = HttpStatusCode.Conflict,
        ["POST /api/v1/clusters/{cluster}/actions/move"] = HttpStatusCode.GatewayTimeout,
        ["POST /api/v1/clusters/{cluster}/actions/release"] = HttpStatusCode.GatewayTimeout,
        ["POST /api/v1/clusters/{cluster}/actions/fence"] = HttpStatusCode.GatewayTimeout,
        ["POST /api/v1/clusters/{cluster}/actions/confirm-fenced"] = HttpStatusCode.GatewayTimeout,
        ["POST /api/v1/clusters/{cluster}/actions/demonstration"] = HttpStatusCode.GatewayTimeout,
        ["POST /api/v1/clusters/{cluster}/actions/restart"] = HttpStatusCode.Conflict,
        ["POST /api/v1/clusters/{cluster}/actions/run-check"] = HttpStatusCode.Conflict,
        ["POST /api/v1/clusters/{cluster}/actions/self-test"] = HttpStatusCode.Conflict,
        ["POST /api/v1/clusters/{cluster}/actions/drill"] = HttpStatusCode.Conflict, // the one before has not ended
        ["POST /api/v1/clusters/{cluster}/actions/rotate-keys"] = HttpStatusCode.Conflict, // so may be that of a spoiled one
        ["POST /api/v1/clusters/{cluster}/actions/check-take-over"] = HttpStatusCode.Conflict,
        ["POST /api/v1/clusters/{cluster}/actions/take-over"] = HttpStatusCode.Conflict,
        ["POST /api/v1/clusters/{cluster}/actions/hand-back"] = HttpStatusCode.Conflict,
        ["GET /api/v1/clusters/{cluster}/virtual-services/{service}/connections"] = HttpStatusCode.Conflict,
        ["POST /api/v1/clusters/{cluster}/collect"] = HttpStatusCode.Conflict,
        ["POST /api/v1/clusters/{cluster}/alerts/acknowledge"] = HttpStatusCode.NotFound, // no alert is open
        ["DELETE /api/v1/clusters/{cluster}/agents/{node}"] = HttpStatusCode.NotFound,
        ["DELETE /api/v1/clusters/{cluster}/paths/{name}"] = HttpStatusCode.BadRequest, // nodes have addresses there
    };

    private readonly string _cluster = Samples.Name();
    private string _token = "3f2b8c1e-5d0a-4c77-9a51-0c2d7e6f8b90";
    private string _enrollmentToken = "3f2b8c1e-5d0a-4c77-9a51-0c2d7e6f8b90";

    [Fact]
    public async Task Every_operation_wants_credentials_and_every_write_more_than_a_viewers()
    {
        var document = ApiDocument.Current;
        using var anyone = portal.Anonymous();
        using var viewer = portal.With(await portal.TokenAsync(Roles.Viewer));
        foreach (var operation in document.Operations.Where(o => !WithoutCredentials.Contains(o.Path)))
        {
            await ExpectAsync(operation, anyone, operation.Body, HttpStatusCode.Unauthorized);
            if (operation.IsWrite && operation.Path is not ("/api/v1/sign-out" or "/api/v1/clusters/{cluster}/preview"))
                await ExpectAsync(operation, viewer, operation.Body, HttpStatusCode.Forbidden);
        }
    }

    [Fact]
    public async Task Every_operation_answers_good_input_and_refuses_bad()
    {
        var document = ApiDocument.Current;
        await portal.CreateAsync(Topology());
        await AddAccessAsync();
        using var admin = portal.Admin();
        var unexpected = new List<string>();
        foreach (var operation in document.Operations.Where(o => o.Path != "/api/v1/sign-out"))
        {
            var (good, answer) = (await GoodAsync(operation, admin), HttpStatusCode.PreconditionFailed);
            foreach (var bad in operation.Body is { } body ? Spoiled(body) : [])
                await CallAsync(operation, admin, bad);
            if (operation.Description["requestBody"] is not null)
                await CallAsync(operation, admin, JsonValue.Create("no object"));
            for (var tries = 0; answer == HttpStatusCode.PreconditionFailed && tries < 10; tries++) // an action from before changes the topology, too
                answer = await CallAsync(operation, admin, good);
            if ((int)answer is not (>= 200 and < 300) && Otherwise.GetValueOrDefault(operation.ToString()) != answer)
                unexpected.Add($"{operation}: {answer}");
        }

        Assert.True(unexpected.Count == 0, string.Join('\n', unexpected));
    }

    [Fact]
    public async Task Whatever_can_change_wants_to_know_what_was_read()
    {
        var document = ApiDocument.Current;
        var first = await portal.CreateAsync(Topology());
        await AddAccessAsync();
        using var admin = portal.Admin();
        var guarded = document.Operations.Where(o => o.WantsIfMatch).ToList();
        Assert.True(guarded.Count > 20);
        Assert.All(document.Operations, o => Assert.True(!o.IsWrite || o.Method == "POST" || o.WantsIfMatch || o.Path.Contains("/agents/", StringComparison.Ordinal), o.ToString()));
        foreach (var operation in guarded)
        {
            var good = await GoodAsync(operation, admin);
            await ExpectAsync(operation, admin, good, HttpStatusCode.PreconditionRequired, etag: "");
            await ExpectAsync(operation, admin, good, HttpStatusCode.PreconditionFailed, etag: "\"1-000000000000\"");
        }

        Assert.Equal(first, portal.Live.Find(_cluster)!.Head.ETag);
    }

    [Fact]
    public void Every_example_is_what_its_schema_describes()
    {
        var document = ApiDocument.Current;
        var fit = document.Fit;
        Assert.All(document.Schemas, s => Assert.Null(fit.Misfit(s.Value, s.Value!["examples"]![0], s.Key)));
        Assert.All(document.Operations.Where(o => o.Body is not null), o => Assert.Null(fit.Misfit(o.Description["requestBody"]!["content"]!["application/json"]!["schema"], o.Body, o.ToString())));
    }

    [Fact]
    public async Task The_portal_serves_the_document_that_the_tests_use()
    {
        using var admin = portal.Admin();
        Assert.Equal(ApiDocument.Current.Text, JsonNode.Parse(await admin.GetStringAsync(ApiDocument.Place))!.ToJsonString());
    }

    [SpectralFact]
    public async Task The_linter_has_nothing_to_say()
    {
        using var admin = portal.Admin();
        Assert.Equal("", await Spectral.LintAsync(await admin.GetStringAsync(ApiDocument.Place)));
    }

    [Fact]
    public void Everything_has_a_name_of_its_own_a_description_and_an_example()
    {
        var document = ApiDocument.Current;
        Assert.True(document.Operations.Count > 80);
        Assert.Equal(document.Operations.Count, document.Operations.Select(o => o.Description["operationId"]!.ToString()).Distinct().Count());
        Assert.All(document.Operations, o => Assert.False(string.IsNullOrEmpty(o.Description["description"]?.ToString()), o.ToString()));
        Assert.All(document.Schemas, s => Assert.True(s.Value!["examples"] is JsonArray { Count: > 0 }, s.Key));
    }

    /// <summary>With the names that the examples use, and a part of every kind.</summary>
    private ClusterTopology Topology() => CanonicalJson.Read(new StringBuilder(CanonicalJson.Write(Samples.Topology(_cluster)))
        .Replace("lb1", "lvs-master").Replace("lb2", "lvs-backup").Replace("vip", "web")
        .Replace("192.0.2.21", "192.0.2.252").Replace("192.0.2.", "192.168.2.").ToString()) with
    {
        FenceDevices = [new FenceDevice { Name = "ipmi", Agent = "fence_ipmilan", Nodes = ["lvs-master"] }],
        PingGroups = [new PingGroup { Name = "router", Addresses = ["192.0.2.1"] }],
    };

    /// <summary>A person and tokens to read, change and delete.</summary>
    private async Task AddAccessAsync()
    {
        await portal.SaveUserAsync(User, Roles.Viewer, "a long enough password");
        using var admin = portal.Admin();
        using var answer = await admin.PostAsJsonAsync("/api/v1/tokens", new { name = User, role = Roles.Viewer });
        _token = (await answer.Content.ReadFromJsonAsync<CreatedToken>())!.Token.Id.ToString();
        using var enrolment = await admin.PostAsJsonAsync("/api/v1/enrollment-tokens", new { cluster = _cluster });
        _enrollmentToken = (await enrolment.Content.ReadFromJsonAsync<CreatedEnrollmentToken>())!.Token.Id.ToString();
    }

    private async Task ExpectAsync(ApiOperation operation, HttpClient client, JsonNode? body, HttpStatusCode expected, string? etag = null)
    {
        var answer = await CallAsync(operation, client, body, etag: etag);
        Assert.True(answer == expected, $"{operation} answers {answer} instead of {expected}");
    }

    /// <summary>The answer's status; whatever is refused is a problem with a type, and never the portal's own failure.</summary>
    /// <param name="etag">What the caller has read; the newest unless given.</param>
    private async Task<HttpStatusCode> CallAsync(ApiOperation operation, HttpClient client, JsonNode? body, string? etag = null)
    {
        using var request = new HttpRequestMessage(new HttpMethod(operation.Method), operation.Url(_cluster, p => ValueOf(operation, p)));
        if (operation.IsWrite && body is not null)
            request.Content = new StringContent(body.ToJsonString(), Encoding.UTF8, "application/json");
        if (operation.WantsIfMatch && (etag ?? await ETagAsync(operation, client)) is { Length: > 0 } read)
            request.Headers.TryAddWithoutValidation("If-Match", read);
        using var answer = await client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        var status = (int)answer.StatusCode;
        var isProblem = answer.Content.Headers.ContentType?.MediaType == "application/problem+json";
        Assert.True(status is not 500 && (status < 400 || isProblem), $"{operation} with {body?.ToJsonString()}: {status} {(status < 400 ? "" : await answer.Content.ReadAsStringAsync())}");
        return answer.StatusCode;
    }

    private async Task<string?> ETagAsync(ApiOperation operation, HttpClient client)
    {
        if (operation.IsOfCluster)
            return portal.Live.Find(_cluster)?.Head.ETag;
        using var read = await client.GetAsync(operation.Url(_cluster, p => ValueOf(operation, p)));
        return read.Headers.ETag?.Tag;
    }

    /// <summary>The example, about the cluster that there is; where something is replaced, what is there.</summary>
    private async Task<JsonNode?> GoodAsync(ApiOperation operation, HttpClient client)
    {
        if (operation.Method is "PUT" or "PATCH" && operation.IsOfCluster)
            return JsonNode.Parse(await client.GetStringAsync(operation.Url(_cluster, p => ValueOf(operation, p))));
        var body = operation.Body?.DeepClone();
        if (body?["cluster"] is not null)
            body["cluster"] = _cluster;
        return body;
    }

    private string ValueOf(ApiOperation operation, string parameter) => parameter switch
    {
        "number" => "1",
        "id" => operation.Path.Contains("/enrollment-tokens/", StringComparison.Ordinal) ? _enrollmentToken : _token,
        "operation" or "agent" => "3f2b8c1e-5d0a-4c77-9a51-0c2d7e6f8b90",
        "format" => "yaml",
        "service" => "http",
        "node" => "lvs-master",
        _ => operation.Path.Split('/')[^2] switch
        {
            "nodes" => "web1",
            "paths" => "lan",
            "virtual-services" => "http",
            "real-servers" => "192.168.2.252:80",
            "groups" => "web",
            "fence-devices" => "ipmi",
            "ping-groups" => "router",
            _ => User,
        },
    };

    /// <summary>A body with one member misspelt, missing, null, of another type, or without bounds.</summary>
    private static IEnumerable<JsonObject> Spoiled(JsonObject body)
    {
        var unknown = body.DeepClone().AsObject();
        unknown["noSuchMember"] = 1;
        yield return unknown;
        foreach (var (name, _) in body)
        {
            foreach (var value in (JsonNode?[])[null, JsonValue.Create(-1), JsonValue.Create(new string('x', 300) + "\0"), new JsonArray(new JsonObject()), new JsonObject()])
            {
                var changed = body.DeepClone().AsObject();
                changed[name] = value;
                yield return changed;
            }
        }
    }
}
