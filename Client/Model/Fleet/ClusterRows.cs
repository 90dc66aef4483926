using System.Globalization;
using System.Net;
using ClusterPortal.Client.Model.Live;
using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using Microsoft.Extensions.Localization;

namespace ClusterPortal.Client.Model.Fleet;

/// <summary>Which clusters the Clusters page lists, and what a row says.</summary>
public static class ClusterRows
{
    /// <summary>web2 comes before web10.</summary>
    private static readonly StringComparer Natural = StringComparer.Create(CultureInfo.InvariantCulture, CompareOptions.NumericOrdering);

    /// <summary>All nodes of a silent cluster may be down, so the list treats it as an outage.</summary>
    public static string GradeOf(ClusterSummary cluster) => ClusterJudge.IsSilent(cluster) ? "bad" : cluster.Verdict.Grade;

    /// <param name="worstFirst">Rows that an order finds equal stay in this order.</param>
    /// <param name="wanted">Part of a name, a VIP or its owner.</param>
    public static IReadOnlyList<ClusterSummary> Shown(
        IEnumerable<ClusterSummary> worstFirst, string wanted, bool onlyTroubled, ClusterOrder order)
    {
        var rows = worstFirst.Where(cluster => Matches(cluster, wanted))
            .Where(cluster => !onlyTroubled || cluster.Verdict.Grade != "good");
        return order switch
        {
            ClusterOrder.Name => [.. rows.OrderBy(cluster => cluster.Cluster.Name, Natural)],
            ClusterOrder.Address => [.. rows.OrderBy(cluster => cluster.Addresses.Count == 0).ThenBy(AddressKey, StringComparer.Ordinal)],
            ClusterOrder.Nodes => [.. rows.OrderByDescending(cluster => (cluster.NodesTotal - cluster.NodesUp, cluster.NodesTotal))],
            _ => [.. rows],
        };
    }

    /// <summary>The row's second line: what is wrong, or else where the cluster runs and for how long.</summary>
    public static string StateOf(ClusterView view, DateTimeOffset now, IStringLocalizer words)
    {
        if (view.Verdict.Grade != "good")
            return QuotedCause.Of(view) is null ? HeadlineFacts.Of(view, words) : Headline.Of(view, now, words).Text;
        var owners = view.Groups.SelectMany(group => group.Owners).Distinct(StringComparer.Ordinal).ToList();
        if (owners is not [var owner])
            return words.Say("Fleet_Running", ("n", view.Groups.Count(group => group.Owners.Count > 0)), ("total", view.Groups.Count));
        if (view.Status.Failovers is not [{ Finished: true } last, ..] || last.To != owner)
            return words.Say("Fleet_On", ("node", owner));
        return words.Say("Fleet_OnSince", ("node", owner), ("time", Since(view.OnPortalClock(owner, last.StartedAt), now, words)));
    }

    private static string Since(DateTimeOffset start, DateTimeOffset now, IStringLocalizer words)
    {
        var age = now - start;
        var unit = age switch
        {
            { TotalDays: >= 2 } => TimeSpan.FromDays(1),
            { TotalHours: >= 2 } => TimeSpan.FromHours(1),
            { TotalMinutes: >= 2 } => TimeSpan.FromMinutes(1),
            _ => TimeSpan.FromSeconds(1),
        };
        return words.Length((long)(Math.Max(1, Math.Floor(age / unit)) * unit.TotalMilliseconds));
    }

    private static bool Matches(ClusterSummary cluster, string wanted) => cluster.Addresses
        .SelectMany(vip => (string?[])[vip.Address, vip.Node]).Prepend(cluster.Cluster.Name)
        .Any(text => text?.Contains(wanted, StringComparison.OrdinalIgnoreCase) == true);

    /// <summary>Sorts by number, and IPv4 before IPv6.</summary>
    private static string AddressKey(ClusterSummary cluster)
    {
        if (cluster.Addresses is not [var first, ..] || !IPAddress.TryParse(first.Address, out var address))
            return "";
        return Convert.ToHexString(address.MapToIPv6().GetAddressBytes());
    }
}
