using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Client.Model.Services;

/// <summary>What a list of services is sorted by.</summary>
public enum ServiceOrder
{
    /// <summary>Who needs a look comes first, then as declared.</summary>
    WorstFirst,
    Name,
    ActiveConn,
    Cps,
    InBps,
}

/// <summary>All services of a cluster, a line each, sorted and filtered as a whole however few are drawn.</summary>
public static class ServiceSums
{
    private static readonly PerSnapshot<IReadOnlyList<ServiceSum>> Told = new(Sum);

    public static IReadOnlyList<ServiceSum> Of(ClusterStatus status, DateTimeOffset now) => Told.Of(status, now);

    public static IReadOnlyList<ServiceSum> Shown(IReadOnlyList<ServiceSum> all, string wanted, bool onlyTroubled, ServiceOrder order)
    {
        var found = all.Where(s => (!onlyTroubled || s.Grade != "good") && (wanted.Length == 0 || s.Matches(wanted)));
        return [.. order switch
        {
            ServiceOrder.Name => found.OrderBy(s => s.Row.Name, StringComparer.OrdinalIgnoreCase),
            ServiceOrder.ActiveConn => found.OrderByDescending(s => s.Carries?.ActiveConn),
            ServiceOrder.Cps => found.OrderByDescending(s => s.Carries?.Cps),
            ServiceOrder.InBps => found.OrderByDescending(s => s.Carries?.InBps),
            _ => found.OrderBy(s => ClusterJudge.Rank(s.Grade)),
        }];
    }

    private static List<ServiceSum> Sum(ClusterStatus status, DateTimeOffset now)
    {
        var outcomes = ClusterView.Of(status, now).Clients.ToLookup(outcome => outcome.Seen.Service, StringComparer.Ordinal);
        return [.. ServiceRows.Of(status, now).Select(row => ServiceSum.Of(row, outcomes[row.Name].FirstOrDefault()))];
    }
}
