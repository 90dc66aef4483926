using System.Text.Json.Nodes;
using ClusterPortal.Client.Shell.Portal;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Shell.PortalCommands;

/// <summary>Reads the same incidents as the dashboard, in which services that fail together share a row.</summary>
/// <param name="most">The limit for each subject.</param>
/// <param name="period">See <see cref="MonthOption.Query"/>.</param>
internal sealed class IncidentReader(PortalClient portal, string clusterPath, long most, string period)
{
    /// <param name="subjects">Escaped names. If all are empty, the whole cluster is read.</param>
    /// <param name="availability">Its outages stand in for the incidents of a portal older than 0.5.0, which has none.</param>
    public async Task<List<Incident>> ReadAsync(string[] subjects, JsonNode? availability)
    {
        var incidents = new List<Incident>();
        try
        {
            foreach (var subject in subjects.Where(name => name.Length > 0).Distinct(StringComparer.Ordinal).DefaultIfEmpty(""))
                incidents.AddRange(await ReadPagesAsync(subject));
        }
        catch (CliException e) when (e.Code == ExitCode.NotFound)
        {
            incidents = [.. FromOutages(CliJson.Read<ClusterAvailability>(availability))];
        }

        return [.. incidents.OrderByDescending(one => one.StartedAt)];
    }

    private static IEnumerable<Incident> FromOutages(ClusterAvailability history) =>
        from item in history.Items
        from outage in item.Outages
        group item.Subject by outage into alike
        select new Incident(alike.Key.StartedAt, alike.Key.Cause)
        {
            EndedAt = alike.Key.Ongoing ? null : alike.Key.StartedAt.AddMilliseconds(alike.Key.DurationMs),
            DowntimeMs = alike.Key.DurationMs,
            Groups = [.. alike],
        };

    private async Task<List<Incident>> ReadPagesAsync(string subject)
    {
        var incidents = new List<Incident>();
        var continuation = "";
        while (incidents.Count < most)
        {
            var limit = Math.Min(most - incidents.Count, IncidentQuery.MostLimit);
            var path = FormattableString.Invariant($"{clusterPath}/incidents?limit={limit}&subject={subject}{period}{continuation}");
            var page = CliJson.Read<IncidentPage>(await portal.GetAsync(path));
            incidents.AddRange(page.Incidents);
            if (page.Cursor is null || page.Incidents.Count == 0)
                break;
            continuation = "&cursor=" + Uri.EscapeDataString(page.Cursor);
        }

        return incidents;
    }
}
