using ClusterPortal.Shared.Contracts;
using Microsoft.Extensions.Localization;

namespace ClusterPortal.Client.Text;

/// <summary>A recorded downtime with the words for how it is known.</summary>
public static class DowntimeWords
{
    public static string Downtime(this IStringLocalizer words, FailoverStory move) =>
        Say(words, move.DowntimeMs, move.ClientGapMs is not null, move.DowntimeBound);

    public static string Downtime(this IStringLocalizer words, Incident incident) =>
        Say(words, incident.DowntimeMs, incident.Measured, incident.DowntimeBound);

    public static string Downtime(this IStringLocalizer words, ShorterDowntime part) =>
        Say(words, part.DowntimeMs, part.Measured, part.DowntimeBound);

    /// <summary>For a label in a picture, which has room only for a sign.</summary>
    public static string BriefDowntime(this IStringLocalizer words, FailoverStory move)
    {
        var time = words.Downtime(move.DowntimeMs ?? 0);
        return move.DowntimeBound switch
        {
            DowntimeBounds.AtMost => "≤ " + time,
            DowntimeBounds.AtLeast => "≥ " + time,
            _ => time,
        };
    }

    private static string Say(IStringLocalizer words, double? ms, bool isMeasured, string? bound)
    {
        var key = bound switch
        {
            DowntimeBounds.AtMost => "Incident_AtMost",
            DowntimeBounds.AtLeast => "Incident_AtLeast",
            _ => isMeasured ? "Incident_Measured" : "Incident_Estimated",
        };
        return ms is { } known ? words.Say(key, ("time", words.Downtime(known))) : "–";
    }
}
