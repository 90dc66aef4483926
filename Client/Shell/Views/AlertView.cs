using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Shell.Views;

/// <summary>A cluster's silences, open alerts and last deliveries.</summary>
internal static class AlertView
{
    public static IEnumerable<string> Lines(ClusterAlerts alerts) =>
    [
        .. alerts.Silences.Select(s =>
            $"{s.Node ?? "The cluster"} is silenced by {s.By} until {Wording.Time(s.Until)}. {s.Reason}".Trim()),
        .. alerts.Open.Count == 0 ? ["No open alerts."] : Table.Of(["ALERT", "SUBJECT", "SEVERITY", "STATE", "OPENED"],
            alerts.Open.Select(a => new[]
            {
                a.Kind, a.Subject, a.Data.GetValueOrDefault("severity"), a.Silenced ? "silenced" : "firing", Wording.Time(a.OpenedAt),
            })),
        .. alerts.Open.SelectMany(AcknowledgementLines),
        "",
        .. alerts.Deliveries.Count == 0 ? ["No alert has been sent yet."] : Table.Of(["RECIPIENT", "DELIVERY", "MESSAGE", "ERROR"],
            alerts.Deliveries.Select(d => new[] { d.Recipient, d.State, d.Summary, d.Error })),
    ];

    private static IEnumerable<string> AcknowledgementLines(ClusterAlert alert)
    {
        if (alert.Acknowledgement is { } given)
            yield return $"{alert.Key} was acknowledged by {given.By} at {Wording.Time(given.At)}. {given.Note}".TrimEnd();
    }
}
