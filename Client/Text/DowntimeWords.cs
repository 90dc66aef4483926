using ClusterPortal.Shared.Contracts;
using Microsoft.Extensions.Localization;

namespace ClusterPortal.Client.Text;

/// <summary>A recorded downtime with the words for how it is known.</summary>
public static class DowntimeWords
{
    public static string Downtime(this IStringLocalizer words, FailoverStory move) => Say(words, ShownDowntime.Of(move));

    public static string Downtime(this IStringLocalizer words, Incident incident) => Say(words, ShownDowntime.Of(incident));

    public static string Downtime(this IStringLocalizer words, ShorterDowntime part) => Say(words, ShownDowntime.Of(part));

    /// <summary>For a label in a picture, which has room only for a sign.</summary>
    public static string BriefDowntime(this IStringLocalizer words, FailoverStory move) => ShownDowntime.Of(move) switch
    {
        { Form: DowntimeForm.AtMost } most => "≤ " + words.Length(most.Ms),
        { Form: DowntimeForm.AtLeast } least => "≥ " + words.Length(least.Ms),
        var other => words.Amount(other),
    };

    /// <summary>The figure or the range alone.</summary>
    internal static string Amount(this IStringLocalizer words, ShownDowntime? downtime) => downtime switch
    {
        null => "–",
        { Form: DowntimeForm.Range } => words.Say("Downtime_Range", ("low", downtime.LowEnd), ("time", words.Length(downtime.Ms))),
        _ => words.Length(downtime.Ms),
    };

    private static string Say(IStringLocalizer words, ShownDowntime? downtime) => downtime?.Form switch
    {
        DowntimeForm.AtMost => words.Say("Incident_AtMost", ("time", words.Amount(downtime))),
        DowntimeForm.AtLeast => words.Say("Incident_AtLeast", ("time", words.Amount(downtime))),
        DowntimeForm.Measured => words.Say("Incident_Measured", ("time", words.Amount(downtime))),
        DowntimeForm.Estimated => words.Say("Incident_Estimated", ("time", words.Amount(downtime))),
        _ => words.Amount(downtime),
    };
}
