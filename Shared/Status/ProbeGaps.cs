using System.Globalization;
using System.Net;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Status;

/// <summary>Finds the probes' gaps among a snapshot's events.</summary>
internal static class ProbeGaps
{
    /// <summary>By then the tests show the outage. A probe that was stopped never ends its gap.</summary>
    private static readonly TimeSpan LongestOpen = TimeSpan.FromSeconds(10);

    internal static IEnumerable<ProbeGap> Of(ClusterView view)
    {
        var newer = new HashSet<(string, Uri)>();
        ILookup<IPAddress?, GroupView>? groups = null;
        foreach (var e in view.Status.RecentEvents.Where(e => e.Kind is EventKind.ClientGapStarted or EventKind.ClientGapEnded))
        {
            if (!Uri.TryCreate(e.Data.GetValueOrDefault("target"), UriKind.Absolute, out var target)
                || !IPAddress.TryParse(target.IdnHost, out var vip) || (groups ??= ByVip(view))[vip].FirstOrDefault() is not { } group)
                continue;
            var (at, isNewest) = (view.OnPortalClock(e.Node, e.At), newer.Add((e.Node, target)));
            var age = (view.Status.At - at).Duration();
            if (e.Kind == EventKind.ClientGapStarted && isNewest && age < LongestOpen)
                yield return new(e.Id, group.Name, at, To: null);
            else if (age < RecentService.Length
                && double.TryParse(e.Data.GetValueOrDefault("gapMs"), CultureInfo.InvariantCulture, out var ms)
                && ms > 0)
                yield return new(e.Id, group.Name, at.AddMilliseconds(-Math.Min(ms, RecentService.Length.TotalMilliseconds)), at);
        }
    }

    private static ILookup<IPAddress?, GroupView> ByVip(ClusterView view) => view.Groups
        .SelectMany(group => group.Addresses, (group, vip) => (group, vip))
        .ToLookup(one => IPAddress.TryParse(one.vip, out var address) ? address : null, one => one.group);
}
