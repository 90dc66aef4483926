using ClusterPortal.Client.Shell.Portal;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Shell.PortalCommands;

/// <summary>Reads the same incidents as the dashboard, in which services that fail together share a row.</summary>
/// <param name="most">The limit for each subject.</param>
/// <param name="period">See <see cref="MonthOption.Query"/>.</param>
internal sealed class IncidentReader(PortalClient portal, string clusterPath, long most, string period)
{
    /// <param name="subjects">Escaped names. If all are empty, the whole cluster is read.</param>
    public async Task<List<Incident>> ReadAsync(string[] subjects)
    {
        var incidents = new List<Incident>();
        foreach (var subject in subjects.Where(name => name.Length > 0).Distinct(StringComparer.Ordinal).DefaultIfEmpty(""))
            incidents.AddRange(await ReadPagesAsync(subject));
        return [.. incidents.OrderByDescending(one => one.StartedAt)];
    }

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
