using System.Diagnostics;
using System.Globalization;

namespace ClusterPortal.Benchmarks.Dashboard;

/// <summary>Gives all clusters of a portal a past, in its private database. No report of an agent can reach so far back.</summary>
/// <param name="dataDirectory">The portal's.</param>
/// <param name="subjects">Such as <c>group:vip</c> or <c>service:http</c>.</param>
public sealed class PastAvailability(string dataDirectory, params string[] subjects)
{
    /// <summary>Each day is served, except for one outage that begins at noon (UTC).</summary>
    /// <param name="until">The day after the last.</param>
    public Task AddAsync(DateOnly first, DateOnly until, int outageSeconds) => RunAsync(string.Create(CultureInfo.InvariantCulture, $$"""
        SET timezone = 'UTC';
        INSERT INTO availability_spans (cluster_id, subject, id, state, started_at, ended_at, open, cause)
        SELECT clusters.id, subject, extract(epoch FROM day + begins) * 1000000, state, day + begins, day + ends, false, cause
        FROM clusters, string_to_table('{{string.Join(',', subjects)}}', ',') AS subject,
          generate_series('{{first:O}}'::timestamptz, '{{until.AddDays(-1):O}}', '1 day') AS day,
          (VALUES (1, interval '0 h', interval '24 h', NULL),
            (2, '12 h', '12 h {{outageSeconds}} s', '{"code": "group-down", "message": "The group is down."}'))
            AS spans (state, begins, ends, cause)
        ORDER BY day;
        ANALYZE availability_spans;
        """));

    private async Task RunAsync(string sql)
    {
        var folder = Path.Combine(dataDirectory, "pg");
        var start = new ProcessStartInfo("psql", ["-h", folder, "-U", "portal", "-d", "postgres", "-Xqc", sql])
        {
            UseShellExecute = false,
            RedirectStandardError = true,
        };
        start.Environment["PGPASSWORD"] = (await File.ReadAllTextAsync(Path.Combine(folder, "password"))).Trim();
        using var psql = Process.Start(start)!;
        var error = await psql.StandardError.ReadToEndAsync();
        await psql.WaitForExitAsync();
        if (psql.ExitCode != 0)
            throw new InvalidOperationException(error);
    }
}
