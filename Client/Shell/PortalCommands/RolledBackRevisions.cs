using System.Globalization;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Shell.PortalCommands;

/// <summary>Reads from a cluster's events which of its recent revisions were undone for harm.</summary>
internal static class RolledBackRevisions
{
    private const int MostRead = 20;

    public static async Task<List<long>> ReadAsync(Session session, string cluster)
    {
        var page = await session.Portal.GetAsync($"{cluster}/events?kind={EventKind.RevisionRolledBack}&limit={MostRead}");
        return [.. (page["events"]?.AsArray() ?? [])
            .Select(one => long.TryParse($"{one?["data"]?["revision"]}", CultureInfo.InvariantCulture, out var number) ? number : 0)];
    }
}
