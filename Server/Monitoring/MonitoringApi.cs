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
    /// Ready: the database answers and its notifications arrive. A portal that is not ready serves all the same what it last knew.
    /// </summary>
    private static async Task<IResult> Ready(Database database, NpgsqlDataSource source, CancellationToken cancellationToken)
    {
        if (database.Trouble is { } trouble)
            return Not(trouble);
        try
        {
            await using var command = source.CreateCommand("SELECT 1");
            await command.ExecuteScalarAsync(cancellationToken);
            return TypedResults.Text("ready\n");
        }
        catch (Exception e) when (Database.IsAway(e))
        {
            return Not(Database.AwayCode);
        }

        static IResult Not(string why) => TypedResults.Text($"{why}\n", statusCode: StatusCodes.Status503ServiceUnavailable);
    }
}
