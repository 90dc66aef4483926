using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Remedies;

namespace ClusterPortal.Agent.Host.Peers.Portal;

/// <summary>
/// Makes messages of one connection's reports. A small report is one message. Of a large one the services and checks go apart: at once those with news, and in
/// turns those whose counters have merely grown.
/// </summary>
public sealed class ReportSplitter
{
    /// <summary>Lines of drift and of warnings: a flushed table has one for each service, and nobody reads them.</summary>
    private const int MostLines = 500;

    private readonly SentRows<ServiceReport> _services = new(Lines, SameNews);
    private readonly SentRows<CheckReport> _checks = new(_ => 1, (a, b) => (a.Service, a.RealServer, a.State, a.Since) == (b.Service, b.RealServer, b.State, b.Since));

    /// <summary>What to send, the rows first.</summary>
    /// <param name="elapsed">Since the report before.</param>
    public (IReadOnlyList<ReportRows> Rows, NodeReport Report) Split(NodeReport report, TimeSpan elapsed)
    {
        if (report.Warnings.Count > MostLines || report.Table.Drift.Count > MostLines)
        {
            var worst = report.Warnings.OrderByDescending(warning => WarningDescriptors.Of(warning).Severity).Take(MostLines);
            report = report with
            {
                Warnings = [.. worst, NodeWarning.ReportTrimmed],
                Table = report.Table with { Drift = [.. report.Table.Drift.Take(MostLines)] },
            };
        }

        if (!IsLarge(report))
            return ([], report);
        return (
            [
                .. _services.Patches(report.Table.Services, elapsed).Select(patch => new ReportRows(Services: patch)),
                .. _checks.Patches(report.Checks, elapsed).Select(patch => new ReportRows(Checks: patch)),
            ],
            report with { Checks = [], Table = report.Table with { Services = [] } });
    }

    internal static bool IsLarge(NodeReport report) =>
        report.Checks.Count + report.Table.Services.Sum(Lines) > SentRows<CheckReport>.LinesPerMessage;

    private static int Lines(ServiceReport service) => 1 + service.Destinations.Count;

    private static bool SameNews(ServiceReport a, ServiceReport b)
    {
        if ((a.Name, a.Protocol, a.Local, a.Scheduler, a.Flags, a.Destinations.Count) != (b.Name, b.Protocol, b.Local, b.Scheduler, b.Flags, b.Destinations.Count))
            return false;
        for (var i = 0; i < a.Destinations.Count; i++)
        {
            if (News(a.Destinations[i]) != News(b.Destinations[i]))
                return false;
        }

        return a.Refused.SequenceEqual(b.Refused, StringComparer.Ordinal);
    }

    /// <summary>Somebody waits for the connections of a server that is being drained.</summary>
    private static (string, string, uint, bool, uint) News(DestinationReport d) => (d.Remote, d.Forward, d.Weight, d.Fallback, d.Weight == 0 ? d.ActiveConnections : 0);
}
