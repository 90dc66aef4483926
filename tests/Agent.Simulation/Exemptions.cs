using System.Globalization;

namespace ClusterPortal.Agent.Simulation;

/// <summary>How often each exemption has applied, so that none can hide a fault unnoticed.</summary>
internal sealed class Exemptions
{
    public static IReadOnlyList<Exemption> All { get; } =
        [.. typeof(Exemption).GetFields().Select(declared => (Exemption)declared.GetValue(null)!)];

    /// <value>By name.</value>
    public Dictionary<string, long> Counts { get; } = new(StringComparer.Ordinal);

    /// <summary>The sums of several runs, a line for each exemption.</summary>
    public static string Table(IEnumerable<IReadOnlyDictionary<string, long>> runs)
    {
        var counts = runs.SelectMany(run => run).ToLookup(count => count.Key, count => count.Value, StringComparer.Ordinal);
        return "Exemptions:" + string.Concat(All.Select(exemption =>
            string.Create(CultureInfo.InvariantCulture, $"\n{counts[exemption.Name].Sum(),12:N0}  {exemption.Name}")));
    }

    /// <summary>Ask only when the check would otherwise fail.</summary>
    public bool Excuse(Exemption exemption, bool applies = true)
    {
        if (applies)
            Counts[exemption.Name] = Counts.GetValueOrDefault(exemption.Name) + 1;
        return applies;
    }
}
