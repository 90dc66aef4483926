using System.Net;
using System.Net.Sockets;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Placement;
using ClusterPortal.Agent.Host.Directing;
using ClusterPortal.Agent.Host.Resources;
using ClusterPortal.Agent.Host.Resources.Kinds;
using ClusterPortal.Agent.Host.Vips;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Networking;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Inspection.CutOver;

/// <summary>What of a topology runs on this host, and where the two differ. It only reads.</summary>
internal sealed class HostFindings
{
    private readonly IKernel _kernel;
    private readonly HostAddresses _addresses;

    /// <exception cref="KernelException">The host cannot be read.</exception>
    public HostFindings(ClusterTopology topology, KindSurroundings around, bool hasPacemaker, CancellationToken cancellation)
    {
        var (node, kernel) = (around.Node, around.Kernel);
        (Topology, _kernel) = (topology, kernel);
        _addresses = new(kernel);
        foreach (var group in topology.Groups)
        {
            var isUnderPacemaker = hasPacemaker && group.Resources.Any(resource => resource is OcfResource { Coordinated: true }
                || (resource is PrimaryResource role && role.IsCoordinatedIn(topology.Groups)));
            if (isUnderPacemaker)
                Unprobed.Add(group);
            if (Find(group, !isUnderPacemaker && Planner.IsCandidate(topology, group, node), around, cancellation) is { } found)
                Groups.Add(found);
        }

        Differences.AddRange(OtherAddresses());
        if (topology.Groups.Any(g => Planner.IsCandidate(topology, g, node)) && kernel.Ipvs.Available)
            Differences.AddRange(TableDifferences(kernel.Ipvs.Read().Table));
    }

    public ClusterTopology Topology { get; }

    public List<FoundGroup> Groups { get; } = [];

    /// <value>Those whose OCF agent keeps its state in Pacemaker's attributes. A monitor without them could change the database.</value>
    public List<Group> Unprobed { get; } = [];

    public List<Sentence> Differences { get; } = [];

    /// <summary>The services of the table that the topology declares.</summary>
    public static IpvsTable Declared(IpvsTable table, ClusterTopology topology)
    {
        var declared = new DeclaredServices(topology);
        return new IpvsTable([.. table.Services.Where(s => declared.Find(s.Service.Key) is not null)]);
    }

    /// <param name="candidate">A node that may not run the group can have its own services of the same names.</param>
    private FoundGroup? Find(Group group, bool candidate, KindSurroundings around, CancellationToken cancellation)
    {
        var (addresses, missing, any) = (new List<InterfaceAddress>(), new List<string>(), false);
        var resources = group.Resources.TakeWhile(r => r.Disabled != true).ToList();
        foreach (var place in ServiceAddresses.ResolveAll([.. resources.OfType<IpResource>()], _kernel))
        {
            var set = Locate(place);
            addresses.AddRange(set);
            if (set.Count == 0)
                missing.Add(place.Resource.Name);
        }

        foreach (var resource in resources.Where(r => candidate && !r.Has(ResourceTraits.RoutingEntry)))
        {
            if (GroupConditions.IsStoredScript(resource) || ResourceKinds.Of(resource, around) is not { } kind
                || new ResourceControl(resource, kind).Probe(cancellation) is not { } word)
                continue;
            any |= (resource.Exclusive || group.OnEveryMember) && !GroupConditions.OnlyMonitors(resource)
                && word is { Condition: ResourceCondition.Running or ResourceCondition.Unknown, CannotRun: false };
            if (word.Condition != ResourceCondition.Running)
                missing.Add(resource.Name);
            if (word.Condition == ResourceCondition.Unknown)
                Differences.Add($"The state of {resource.Name} is unknown: {word.Detail}");
        }

        // A clone is simply started, and nothing of an unmanaged group may be stopped.
        if (group.Unmanaged == true)
            missing.Clear();
        else if (group.OnEveryMember && missing.Count > 0)
            return null;
        return any || addresses.Count > 0 ? new FoundGroup(group, addresses, missing) : null;
    }

    private List<InterfaceAddress> Locate(ResolvedAddress place)
    {
        var (address, wanted) = (IPAddress.Parse(place.Resource.Address), place.Address);
        var set = _addresses.Of(place);
        foreach (var other in set.Where(a =>
            wanted is not null && (a.Interface, a.PrefixLength) != (wanted.Interface, wanted.PrefixLength)))
        {
            Differences.Add($"{address}/{other.PrefixLength} is set on {other.Interface}, "
                + $"and the topology has /{wanted!.PrefixLength} on {wanted.Interface}. The take-over changes it.");
        }

        return set;
    }

    // A VIP looks like this: an interface's second IPv4 address, or a single IPv6 address.
    private IEnumerable<Sentence> OtherAddresses()
    {
        var known = Topology.Groups.SelectMany(g => g.Resources.OfType<IpResource>()).Select(r => r.Address)
            .Concat(Topology.Nodes.SelectMany(n => n.Addresses).Select(a => a.Address))
            .Select(text => IPAddress.TryParse(text, out var address) ? address : IPAddress.None).ToHashSet();
        return _addresses.All.Where(a => a.Address.AddressFamily == AddressFamily.InterNetwork)
            .GroupBy(a => a.Interface, StringComparer.Ordinal).SelectMany(same => same.Skip(1))
            .Concat(_addresses.All.Where(a => a.PrefixLength == 128)).Where(a => !known.Contains(a.Address))
            .Select(a => (Sentence)$"{a.Address} on {a.Interface} is not in the topology. If it is a VIP, it will no longer fail over.");
    }

    // A standby's table may be empty, because ldirectord runs only on the owner.
    private IEnumerable<Sentence> TableDifferences(IpvsTable table)
    {
        var present = Declared(table, Topology).Services.Select(s => s.Service.Key).ToHashSet();
        foreach (var key in table.Services.Select(s => s.Service.Key).Where(key => !present.Contains(key)))
            yield return $"The IPVS service {IpvsadmText.Local(key)} is not in the topology. It stays, without health checks.";
        var wanted = new DeclaredServices(Topology)
            .All.Where(s => present.Contains(s.Key) || Groups.Exists(g => g.Group.Name == s.Group.Name))
            .Select(s => IpvsCompiler.Compile(s.Service, (_, _) => true));
        foreach (var line in IpvsDiff.Compute(table, new IpvsTable([.. wanted]), new HashSet<IpvsServiceKey>())
            .SelectMany(operation => DriftText.Of(table, operation)))
            yield return $"IPVS {line}";
    }
}
