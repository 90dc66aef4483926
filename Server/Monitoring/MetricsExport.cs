using System.Diagnostics.Metrics;
using System.IO.Compression;
using System.Text;
using System.Text.RegularExpressions;
using ClusterPortal.Server.Access;
using ClusterPortal.Server.Api;
using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Monitoring;
using OpenTelemetry.Metrics;

namespace ClusterPortal.Server.Monitoring;

/// <summary>Serves the metrics of the portal, its database driver and the runtime at <c>/metrics</c>.</summary>
public static partial class MetricsExport
{
    public static void Add(IServiceCollection services)
    {
        services.AddSingleton<PortalMetrics>();
        services.AddOpenTelemetry().WithMetrics(metrics => metrics
            .AddMeter("Npgsql", "System.Runtime", "Microsoft.AspNetCore*")
            .AddView(View)
            .AddPrometheusExporter(o =>
            {
                o.ScopeInfoEnabled = false;
                o.TargetInfoEnabled = false;
                o.ScrapeResponseCacheDurationMilliseconds = 0;
            }));
    }

    public static void Map(IEndpointRouteBuilder app) => app
        .MapPrometheusScrapingEndpoint("/metrics", meterProvider: null,
            scrape => scrape.Use(AdmitAsync).Use(AnswerAsync), optionsName: null)
        .WithMetadata(new HttpMethodMetadata([HttpMethods.Get]))
        .AllowAnonymous();

    private static MetricStreamConfiguration? View(Instrument instrument) => instrument.Meter.Name switch
    {
        // It would time every component of every open page each second.
        "Microsoft.AspNetCore.Components.Lifecycle" => MetricStreamConfiguration.Drop,
        _ => null,
    };

    /// <summary>For the scrape token (<c>Metrics:Token</c>), and for whoever may read anything else.</summary>
    private static Task AdmitAsync(HttpContext http, RequestDelegate export)
    {
        var isScraper = http.RequestServices.GetRequiredService<IConfiguration>()["Metrics:Token"] is { Length: >= 16 } token
            && TokenSecrets.Same(TokenSecrets.Hash("Bearer " + token), TokenSecrets.Hash(http.Request.Headers.Authorization.ToString()));
        if (!isScraper && Actor.Of(http.User)?.Has(Roles.Viewer) != true)
        {
            return Problems.Of(StatusCodes.Status401Unauthorized, "unauthenticated",
                "Metrics require the scrape token (Metrics:Token) or an API token.").ExecuteAsync(http);
        }

        return export(http);
    }

    private static async Task AnswerAsync(HttpContext http, RequestDelegate export)
    {
        var nodes = true;
        if (http.Request.Query["nodes"] is { Count: > 0 } asked && !bool.TryParse(asked, out nodes))
        {
            await Problems.Of(StatusCodes.Status400BadRequest, "bad-request", "Set nodes to true or false.").ExecuteAsync(http);
            return;
        }

        var gzip = http.Request.GetTypedHeaders().AcceptEncoding.Any(e => e.Value == "gzip" && e.Quality is null or > 0);
        var lines = await http.RequestServices.GetRequiredService<PortalMetrics>().LinesAsync(nodes);
        lines = lines.Append(await FrameworkSeriesAsync(http, export));
        (http.Response.ContentType, http.Response.ContentLength) = (MetricText.ContentType, null);
        http.Response.Headers.ContentEncoding = gzip ? "gzip" : null;
        await using var packed = gzip ? new GZipStream(http.Response.Body, CompressionLevel.Fastest, leaveOpen: true) : null;
        await using var writer = new StreamWriter(packed ?? http.Response.Body, MetricText.Encoding, 16 * 1024, leaveOpen: true);
        foreach (var line in lines)
            await writer.WriteAsync(line.AsMemory(), http.RequestAborted);
    }

    /// <summary>
    /// A label value in another spelling is another series to a scraper, and the exporter has no option for spelling. OpenMetrics would
    /// turn le="1" into le="1.0", so the classic format is always used; Boolean labels stay True and False for users' queries.
    /// </summary>
    private static async Task<string> FrameworkSeriesAsync(HttpContext http, RequestDelegate export)
    {
        (http.Request.Headers.Accept, http.Request.Headers.AcceptEncoding) = (default, default);
        using var exported = new MemoryStream();
        var body = http.Response.Body;
        http.Response.Body = exported;
        try
        {
            await export(http);
        }
        finally
        {
            http.Response.Body = body;
        }

        return BooleanInitial().Replace(Encoding.UTF8.GetString(exported.ToArray()), initial => initial.Value.ToUpperInvariant());
    }

    [GeneratedRegex("""(?<=[{,]aspnetcore_\w+_is_\w+=")(t(?=rue")|f(?=alse"))""", RegexOptions.ExplicitCapture, 10_000)]
    private static partial Regex BooleanInitial();
}
