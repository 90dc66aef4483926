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
