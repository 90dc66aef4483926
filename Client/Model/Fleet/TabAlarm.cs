using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using Microsoft.Extensions.Localization;

namespace ClusterPortal.Client.Model.Fleet;

/// <summary>What the title of a browser's tab begins with during an outage, because the tab may be in the background.</summary>
public static class TabAlarm
{
    public static bool Rings(ClusterSummary cluster) => ClusterRows.GradeOf(cluster) == "bad";

    /// <summary>Empty without an outage.</summary>
    public static string Of(IEnumerable<ClusterSummary> clusters, IStringLocalizer words) => clusters.Where(Rings).ToList() switch
    {
        [] => "",
        [var only] => Prefix(words.Say("Figure_NameState", ("name", only.Cluster.Name), ("state", words.Title(only.Verdict)))),
        var several => Prefix(words.Say("Fleet_Outages", ("n", several.Count))),
    };

    public static string Of(ClusterStatus status, DateTimeOffset now, IStringLocalizer words)
    {
        var cluster = ClusterJudge.Summary(status, now);
        return Rings(cluster) ? Prefix(words.Title(cluster.Verdict)) : "";
    }

    private static string Prefix(string words) => $"⚠ {words} · ";
}
