using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Groups;

/// <summary>The resources of a group that candidates probe, how often, and how long a start waits for that.</summary>
internal sealed class ProbedResources
{
    public static readonly ProbedResources None = new(new Group { Name = "" });

    private const int ShortestIntervalMs = 5_000;
    private static readonly TimeSpan ShortTimeout = TimeSpan.FromSeconds(1);

    private readonly TimeSpan _timeout;

    public ProbedResources(Group group)
    {
        All = [.. group.Resources.Where(IsProbed)];
        if (group is { OnEveryMember: false, Resources.Count: >= ProbeGroup.ManyVips } && ProbeGroup.MayStage(group.Resources))
            Staged = [.. group.Resources.OfType<IpResource>()];
        HoldsData = GroupTakeover.DataOf(group) is not null;
        _timeout = TimeSpan.FromMilliseconds(All.Max(resource => (int?)resource.MonitorTimeoutMs) ?? ShortTimeout.TotalMilliseconds);
        if (group is { Disabled: false, Unmanaged: not true }
            && All.Where(resource => resource.MonitorIntervalMs > 0).Min(resource => (int?)resource.MonitorIntervalMs) is { } interval)
            Interval = TimeSpan.FromMilliseconds(Math.Max(interval, ShortestIntervalMs));
    }

    public IReadOnlyList<Resource> All { get; }

    /// <summary>For a large group of VIPs alone: a round makes the target of a move add them before the owner stops.</summary>
    public IReadOnlyList<IpResource> Staged { get; } = [];

    public bool HasRounds => All.Count + Staged.Count > 0;

    /// <summary>A second copy of the group corrupts data.</summary>
    public bool HoldsData { get; }

    /// <summary>Null: only before a start. An operator may run an unmanaged or disabled group anywhere.</summary>
    public TimeSpan? Interval { get; }

    /// <summary>What has vanished may have been moved by hand. Otherwise a copy is unlikely, and a hung probe costs downtime.</summary>
    public TimeSpan Timeout(bool afterFailure) => afterFailure || HoldsData || _timeout < ShortTimeout ? _timeout : ShortTimeout;

    /// <summary>By position among the probed resources. The last bit stands for all further ones.</summary>
    public int Bit(Resource resource) => All.TakeWhile(other => other.Name != resource.Name).Count() is var at && at < All.Count
        ? 1 << Math.Min(at, ProbeEntry.Bits - 1)
        : 0;

    public int Bits(IEnumerable<Resource> resources) => resources.Aggregate(0, (bits, resource) => bits | Bit(resource));

    private static bool IsProbed(Resource resource) => GroupTakeover.OutlivesAgent(resource) && resource.Has(ResourceTraits.Probed);
}
