namespace ClusterPortal.Agent.Linux.Gate;

/// <summary>
/// The veth devices that have only just appeared. A CNI plugin may still be about to add an ingress qdisc to one, and its pod would
/// not start if the agent's clsact qdisc came first. The nftables layer guards them meanwhile.
/// </summary>
internal sealed class NewVeths(Func<long> clock)
{
    public static readonly TimeSpan Settling = TimeSpan.FromSeconds(30);

    private Dictionary<int, long> _settledAt = [];
    private bool _hasLooked;

    /// <summary>What the first survey finds is not new.</summary>
    public void Follow(IReadOnlyList<HostLink> links)
    {
        var settledAt = _hasLooked ? clock() + Settling.Ticks : long.MinValue;
        _settledAt = links.Where(link => link.Veth).DistinctBy(link => link.Index)
            .ToDictionary(link => link.Index, link => _settledAt.GetValueOrDefault(link.Index, settledAt));
        _hasLooked = true;
    }

    public bool Has(HostLink link) => clock() < _settledAt.GetValueOrDefault(link.Index, long.MinValue);
}
