using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Client.Model.Services;

/// <summary>A virtual service in one line: how many of its real servers take new connections, and what they carry together.</summary>
/// <param name="Grade">good, warn, bad or unknown.</param>
/// <param name="Carries">Null: nobody vouches for its counters.</param>
/// <param name="Outcome">What its clients get; null if it is not meant to run.</param>
public sealed record ServiceSum(ServiceRow Row, string Grade, int Up, ServiceLoad? Carries, ClientOutcome? Outcome)
{
    /// <value>New connections a second.</value>
    public ulong Rate => Carries?.Cps ?? 0;

    public IReadOnlyList<string> ServerGrades => field ??= [.. Row.Servers.Select(server => server.Grade)];

    public static ServiceSum Of(ServiceRow row, ClientOutcome? outcome)
    {
        var up = row.Servers.Count(server => server is { Why: null, State: not "fallback" });
        var load = row is { Fresh: true, Report: not null } ? ServiceLoad.Of(row.Servers) : null;
        return new(row, GradeOf(row, up, outcome), up, load, outcome);
    }

    /// <summary>A server's part of the new connections, from 0 to 1.</summary>
    public double ShareOf(ServerRow server) => Rate == 0 ? 0 : (double)server.Rate / Rate;

    /// <summary>By its own name or address, or by those of a real server.</summary>
    public bool Matches(string wanted)
    {
        return Has(Row.Name) || Has(Row.Local) || Row.Servers.Any(server => Has(server.Remote) || Has(server.Title));

        bool Has(string text) => text.Contains(wanted, StringComparison.OrdinalIgnoreCase);
    }

    private static string GradeOf(ServiceRow row, int up, ClientOutcome? outcome)
    {
        if (!row.Fresh)
            return "unknown";
        if (up == 0 || outcome?.State == ServedState.NotServed)
            return "bad";
        return row.Servers.All(server => server.Grade == "good") ? "good" : "warn";
    }
}

/// <summary>Counters of all real servers of a service, named as by ipvsadm.</summary>
public sealed record ServiceLoad(long ActiveConn, long InActConn, ulong Cps, ulong InBps)
{
    public static ServiceLoad Of(IEnumerable<ServerRow> servers)
    {
        var (active, inactive, cps, inBps) = (0L, 0L, 0UL, 0UL);
        foreach (var line in servers.Select(s => s.Report).OfType<DestinationReport>())
        {
            active += line.ActiveConnections;
            inactive += line.InactiveConnections;
            cps += line.Statistics?.ConnectionsPerSecond ?? 0;
            inBps += line.Statistics?.InBytesPerSecond ?? 0;
        }

        return new(active, inactive, cps, inBps);
    }
}
