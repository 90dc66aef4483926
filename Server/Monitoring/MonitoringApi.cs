using ClusterPortal.Server.Data;
using Npgsql;

namespace ClusterPortal.Server.Monitoring;

/// <summary>For those who watch over the portal itself.</summary>
public static class MonitoringApi
{
    public static void Map(IEndpointRouteBuilder app)
    {
        app.MapGet("/healthz", () => TypedResults.Text("alive\n")).AllowAnonymous().ExcludeFromDescription();
        app.MapGet("/readyz", Ready).AllowAnonymous().ExcludeFromDescription();
        MetricsExport.Map(app);
    }

    /// <summary>
    /// Ready: the database answers and has room, and its notifications arrive. A portal that is not ready still serves what it last knew.
    /// </summary>
    private static async Task<IResult> Ready(Database database, NpgsqlDataSource source, CancellationToken cancellationToken)
    {
        var trouble = database.Trouble ?? (await Database.AnswersAsync(source, cancellationToken) ? null : Database.AwayCode);
        return trouble is null
            ? TypedResults.Text("ready\n")
            : TypedResults.Text($"{trouble}\n", statusCode: StatusCodes.Status503ServiceUnavailable);
    }
}
