using System.Collections.Concurrent;
using ClusterPortal.Shared.Contracts;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace ClusterPortal.Server.Tests.Cli;

/// <summary>The released portals ignore unknown query parameters, so a dry run must be a request that they refuse.</summary>
[Trait("Suite", "both")]
public sealed class OlderPortalTests
{
    [Fact]
    public async Task Availability_lists_the_outages_of_a_portal_without_incidents()
    {
        const string history = """
            { "from": "2026-01-01T00:00:00Z", "to": "2026-01-31T00:00:00Z", "items": [{
              "subjectKind": "group", "subject": "vip", "total": { "servedMs": 9000, "outageMs": 2500, "unverifiedMs": 0 },
              "lastDay": [], "outageCount": 1, "outages": [{
                "startedAt": "2026-01-02T12:00:00Z", "durationMs": 2500, "ongoing": false,
                "cause": { "code": "not-served", "subject": "vip", "message": "The port is closed.", "data": {} } }] }] }
            """;
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        await using var portal = builder.Build();
        portal.MapGet("/api/v1/clusters/web/availability", () => Results.Text(history, "application/json"));
        portal.MapFallback(() => Results.Problem(statusCode: 404));
        await portal.StartAsync();
        using var user = new CliUser();
        user.Variables["CLUSTERPORTAL_URL"] = portal.Urls.Single();
        user.Variables["CLUSTERPORTAL_TOKEN"] = "cp_any";

        Assert.Contains("2.5 s, estimated", await user.OkAsync("availability", "web"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_dry_run_or_a_limit_never_reaches_a_route_that_would_ignore_it()
    {
        var done = new ConcurrentQueue<string>();
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        await using var portal = builder.Build();
        var cluster = portal.MapGroup("/api/v1/clusters/web");
        cluster.MapGet("", (HttpResponse response) =>
        {
            response.Headers.ETag = "\"2-0123456789ab\"";
            return new { name = "web", revision = 2 };
        });
        cluster.MapPost("/actions/{kind}", (string kind) => kind != "standby" ? Results.Problem(statusCode: 404)
            : Do(kind, new ClusterOperation { Id = Guid.Empty, Kind = kind, Subject = "n1", By = "", StartedAt = Pictures.Now }));
        cluster.MapPost("/revisions/1/rollback", (HttpRequest request) =>
            request.Headers.IfMatch.Count == 0 ? Results.Problem(statusCode: 428) : Do("rollback", new { number = 3 }));
        await portal.StartAsync();

        using var user = new CliUser();
        (user.Variables["CLUSTERPORTAL_URL"], user.Variables["CLUSTERPORTAL_CLUSTER"]) = (portal.Urls.Single(), "web");
        user.Variables["CLUSTERPORTAL_TOKEN"] = "cp_any";
        await user.FailsAsync(1, "--dry-run needs a portal of version 0.3.0", "standby", "n1", "--dry-run");
        await user.FailsAsync(1, "--allow needs a portal of version 0.3.0", "rollback", "1", "--allow", "none");
        Assert.Empty(done);
        await user.OkAsync("standby", "n1", "--no-wait");
        await user.OkAsync("rollback", "1");
        Assert.Equal(["standby", "rollback"], done);

        IResult Do(string what, object answer)
        {
            done.Enqueue(what);
            return Results.Ok(answer);
        }
    }
}
