using ClusterPortal.Agent.Simulation;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Failovers;

/// <summary>Needs all VIPs and programs of one group on one machine, and sees only the simulated kernels.</summary>
internal sealed class GroupClient
{
    private readonly Cluster _cluster;
    private readonly Machine _owner;
    private readonly Func<Machine, bool> _hasGroup;
    private readonly HashSet<Machine> _broken = [];
    private List<(string Identity, IpResource? Vip)> _needs;
    private ClusterTopology _revision;
    private double _answeredMs;

    /// <summary>Begins to use what has just started on the owner.</summary>
    /// <param name="hasGroup">Whether a machine has begun to start this group, and has not stopped it.</param>
    public GroupClient(Cluster cluster, Group group, Machine owner, int startedAt, Func<Machine, bool> hasGroup)
    {
        _cluster = cluster;
        _owner = owner;
        _hasGroup = hasGroup;
        _revision = owner.Topology;
        _needs = [.. group.Resources.Select(r => (r.Identity, r as IpResource)).Where(need => Has(owner, need))];
        Tenure = new(group.Name, owner.Name, startedAt, owner.Topology);
        Ask();
    }

    public Tenure Tenure { get; }

    public bool NeedsAnything => _needs.Count > 0;

    private bool IsServed { get; set; } = true;

    public void Ask()
    {
        var nowMs = TimeSpan.FromTicks(_cluster.Scheduler.Now).TotalMilliseconds;
        FollowRevision(nowMs);
        var wasServed = IsServed;
        IsServed = Answers(_owner) || _cluster.Machines.Any(Answers);
        if (!wasServed)
            Tenure.Gaps[^1] = Extended(Tenure.Gaps[^1], nowMs);
        else if (!IsServed)
            Tenure.Gaps.Add(new(_answeredMs, nowMs, Lack()) { FirstFailedMs = nowMs });
        if (IsServed)
            _answeredMs = nowMs;
    }

    /// <summary>The simulator reports a resource's death to the agent, and leaves it in the kernel for the agent to stop.</summary>
    public void ResourceDied(Machine machine)
    {
        Ask();
        _broken.Add(machine);
        Ask();
    }

    public void Stopped(Machine machine) => _broken.Remove(machine);

    /// <summary>A client that waits needs the group as it is declared now.</summary>
    public void Starting(Machine machine)
    {
        _broken.Remove(machine);
        var declared = Declared(machine.Topology).Where(resource => resource is not DirectorResource).ToList();
        if (!IsServed && declared.Count > 0)
            _needs = declared.ConvertAll(resource => (resource.Identity, resource as IpResource));
    }

    private static bool Has(Machine machine, (string Identity, IpResource? Vip) need) =>
        need.Vip is { } vip ? machine.Serves(vip) : machine.Kernel.Services.Contains(need.Identity);

    private ClientGap Extended(ClientGap gap, double nowMs) =>
        gap with { ToMs = nowMs, FailedMs = IsServed ? gap.FailedMs : nowMs - gap.FirstFailedMs };

    /// <summary>A client does not miss what a revision takes out of a group that goes on.</summary>
    private void FollowRevision(double nowMs)
    {
        if (ReferenceEquals(_revision, _owner.Topology))
            return;
        _revision = _owner.Topology;
        Tenure.Revisions.Add((nowMs, _revision));
        var declared = Declared(_revision);
        var kept = _needs.FindAll(need => declared.Any(resource => resource.Identity == need.Identity));
        if (IsServed && kept.Count > 0)
            _needs = kept;
    }

    private IEnumerable<Resource> Declared(ClusterTopology revision) =>
        EnabledResources.Of(revision).Groups.Where(group => group.Name == Tenure.Group).SelectMany(group => group.Resources);

    private string Lack()
    {
        if (!_owner.Powered)
            return "power";
        var lacking = _needs.Where(need => !Has(_owner, need)).Select(need => need.Identity);
        return string.Join(", ", _owner.Healthy ? lacking : lacking.Append("its agent"));
    }

    private bool Answers(Machine machine)
    {
        if (!machine.Powered || _broken.Contains(machine) || !_needs.TrueForAll(need => Has(machine, need)))
            return false;
        return _hasGroup(machine) || !_cluster.Revisions.Any(IsOfAnotherGroup);
    }

    /// <summary>A revision can give a VIP to another group, whose answers are not this group's.</summary>
    private bool IsOfAnotherGroup(ClusterTopology revision) => revision.Groups.Where(group => group.Name != Tenure.Group)
        .SelectMany(group => group.Resources).OfType<IpResource>().Any(vip => _needs.Exists(need => need.Vip?.Address == vip.Address));
}
