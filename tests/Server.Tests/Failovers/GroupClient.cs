using ClusterPortal.Agent.Simulation;
using ClusterPortal.Agent.Simulation.Hosts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Failovers;

/// <summary>Needs all VIPs and programs of one group on one machine, and sees only the simulated kernels. Times are in ticks.</summary>
internal sealed class GroupClient
{
    private readonly Cluster _cluster;
    private readonly List<IpResource> _vips;
    private readonly List<string> _programs;
    private readonly Kernel _kernel;
    private readonly int _revisions;
    private long _answeredAt;
    private long _backAt;

    /// <summary>Begins to use what has just started on the owner.</summary>
    public GroupClient(Cluster cluster, Group group, Machine owner)
    {
        _cluster = cluster;
        _vips = [.. group.Resources.OfType<IpResource>()];
        _programs = [.. group.Resources.Where(r => !r.EndsWithLease).Select(r => r.Identity).Where(owner.Kernel.Services.Contains)];
        _revisions = cluster.Revisions.Count;
        _kernel = owner.Kernel;
        Group = group;
        Owner = owner;
        Ask();
    }

    public Group Group { get; }

    public Machine Owner { get; }

    public bool IsServed { get; private set; } = true;

    public bool NeedsAnything => _vips.Count + _programs.Count > 0;

    /// <value>When the last gap began. Like a probe's, it runs from the previous answer.</value>
    public long LostAt { get; private set; }

    /// <value>When the owner last answered although its agent was dead or hung.</value>
    public long ServedWithoutAgentAt { get; private set; }

    /// <value>When the owner last answered.</value>
    public long OwnerServedAt { get; private set; }

    /// <value>When another machine began to answer.</value>
    public long OtherServedAt { get; private set; } = long.MaxValue;

    /// <value>When the owner last answered although its heartbeats were cut, lost or delayed.</value>
    public long ServedUnheardAt { get; private set; }

    /// <value>A revision has changed the group's resources, or removed the group or its owner.</value>
    public bool WasEdited => _cluster.Revisions.Skip(_revisions - 1).Append(Owner.Topology).Any(IsEdited);

    public bool WasPowerLoss { get; private set; }

    /// <summary>The last gap, unless it was over before this time.</summary>
    public double GapMs(long since)
    {
        var end = IsServed ? _backAt : _cluster.Scheduler.Now;
        return end < since ? 0 : TimeSpan.FromTicks(end - LostAt).TotalMilliseconds;
    }

    public void Ask()
    {
        var now = _cluster.Scheduler.Now;
        var byOwner = Answers(Owner);
        if (byOwner)
            OwnerServedAt = now;
        if (byOwner && !Owner.Healthy)
            ServedWithoutAgentAt = now;
        if (byOwner && IsHardToHear())
            ServedUnheardAt = now;
        var wasServed = IsServed;
        IsServed = byOwner || _cluster.Machines.Any(Answers);
        if (IsServed && !byOwner)
            OtherServedAt = Math.Min(OtherServedAt, now);
        if (IsServed && !wasServed)
            _backAt = now;
        if (IsServed)
            _answeredAt = now;
        if (IsServed || !wasServed)
            return;
        LostAt = _answeredAt;
        WasPowerLoss = !Owner.Powered || Owner.Kernel != _kernel;
    }

    private bool IsEdited(ClusterTopology revision) => revision.Nodes.All(node => node.Name != Owner.Name)
        || !revision.Groups.Where(group => group.Name == Group.Name).SelectMany(group => group.Resources).Select(r => r.Identity)
            .SequenceEqual(Group.Resources.Select(r => r.Identity), StringComparer.Ordinal);

    private bool IsHardToHear() => _cluster.Network.Weather is { Loss.Of: > 0 } or { DelayMax.TotalMilliseconds: > 1 }
        || _cluster.Machines.Any(peer => !peer.Healthy || !_cluster.Network.Open(Owner.Index, peer.Index));

    private bool Answers(Machine machine) =>
        machine.Powered && _programs.TrueForAll(machine.Kernel.Services.Contains) && _vips.TrueForAll(machine.Serves);
}
