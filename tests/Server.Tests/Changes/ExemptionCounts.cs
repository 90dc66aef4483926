using System.Collections.Concurrent;

namespace ClusterPortal.Server.Tests.Changes;

/// <summary>How often each exemption applied in some runs. Safe from any thread.</summary>
internal sealed class ExemptionCounts
{
    private readonly ConcurrentDictionary<Exemption, int> _counts = new();

    /// <summary>Ask last, when nothing else would let the case pass.</summary>
    public bool Excuses(Exemption exemption, bool applies)
    {
        if (applies)
            _counts.AddOrUpdate(exemption, 1, (_, count) => count + 1);
        return applies;
    }

    public override string ToString() =>
        string.Join('\n', Exemption.All.Select(one => $"{_counts.GetValueOrDefault(one),7}  {one.Name}").Prepend("Exemptions:"));
}
