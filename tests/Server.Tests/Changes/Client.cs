using System.Net;
using ClusterPortal.Agent.Simulation;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Changes;

/// <summary>Uses one VIP, virtual service or program without a pause, and sees only the simulated kernels.</summary>
/// <param name="key">The same in every revision.</param>
internal sealed class Client(Cluster cluster, string kind, string subject, string key, Func<Machine, bool> isServedBy)
{
    private long? _downSince;
    private long _down;
    private Machine? _server;

    /// <value>With <see cref="Subject"/>: how a plan would name it.</value>
    public string Kind => kind;

    public string Subject => subject;

    public string Key => key;

    /// <value>For a virtual service, the group of its VIP.</value>
    public required string Group { get; init; }

    /// <value>A virtual service that had only its fallback when the client came.</value>
    public bool UsesFallback { get; init; }

    /// <value>Null: it gets no answer now.</value>
    public string? Node => _server?.Name;

    /// <value>Its VIP answers, but on a director whose checks all fail. Like those of 0.6.0, a simulated one does not yield.</value>
    public Func<bool> IsOnFaultyDirector { get; init; } = () => false;

    /// <value>In one of the last two revisions.</value>
    public bool IsOfClone => cluster.Revisions.TakeLast(2).Any(revision => revision.Groups.Any(g => g.Name == Group && g.OnEveryMember));

    public int Gaps { get; private set; }

    /// <value>True time at which the last gap began.</value>
    public long LastGap { get; private set; }

    public double DowntimeMs => TimeSpan.FromTicks(_down + (cluster.Scheduler.Now - _downSince ?? 0)).TotalMilliseconds;

    /// <summary>One for everything that the topology wants served.</summary>
    public static List<Client> For(Cluster cluster, ClusterTopology topology, SimulatedChecks? checks = null)
    {
        topology = EnabledResources.Of(topology);
        List<Client> clients =
        [
            .. from declared in topology.Groups.Where(g => !g.Disabled)
               from resource in declared.Resources.Where(r => r is not DirectorResource)
               select resource is IpResource vip
                   ? new Client(cluster, ImpactKind.Vip, vip.Address, vip.Address, Answers(vip.Address)) { Group = declared.Name }
                   : new Client(cluster, ImpactKind.Resource, resource.Name, KeyOf(resource), Runs(cluster, KeyOf(resource)))
                   { Group = declared.Name },
            .. SimulatedTable.Services(topology).Select(service => OfService(cluster, topology, service, checks)).OfType<Client>(),
        ];
        clients.ForEach(client => client._server = client.Server());
        return clients;
    }

    /// <summary>A clone is served by several nodes. Null: by none.</summary>
    public bool IsOn(string? node) => node is null ? Node is null : cluster[node].Powered && isServedBy(cluster[node]);

    public bool IsSubjectOf(Impact impact) => impact.Kind == kind && (impact.Subject == subject || impact.Subject == OtherName());

    public void Ask()
    {
        var (before, now) = (_server, _server = Server());
        if (before is not null && now is null)
            (_downSince, LastGap, Gaps) = (cluster.Scheduler.Now, cluster.Scheduler.Now, Gaps + 1);
        else if (now is not null && _downSince is { } since)
            (_down, _downSince) = (_down + cluster.Scheduler.Now - since, null);
    }

    public override string ToString() => $"{Kind} {Subject}: {Gaps} gaps, {DowntimeMs:0} ms, now on {Node ?? "no node"}";

    private static Func<Machine, bool> Answers(string vip)
    {
        var address = IPAddress.Parse(vip);
        return machine => machine.Kernel.Answers(address, machine.Now)
            || (machine.Agent is { } agent && agent.Anycast.Contains(vip, StringComparer.Ordinal));
    }

    /// <summary>Null: by its declaration it takes no connections.</summary>
    private static Client? OfService(Cluster cluster, ClusterTopology topology, VirtualService service, SimulatedChecks? checks)
    {
        var answers = Answers(service.Address!);
        var usesFallback = service.Fallback is not null && !cluster.Machines.Any(m => m.Powered && answers(m) && Forwards(m, false));
        var known = new (ClusterTopology? Topology, object? Dead, bool Forwards)[cluster.Machines.Count];
        return !SimulatedTable.Forwards(topology, service, reaches: _ => true, orFallback: true) ? null
            : new(cluster, ImpactKind.Service, service.Name, KeyOf(service), IsServedBy)
            {
                Group = topology.Groups.FirstOrDefault(g => g.Resources.Any(r => (r as IpResource)?.Address == service.Address))
                    ?.Name ?? "",
                UsesFallback = usesFallback,
                IsOnFaultyDirector = () => cluster.Machines.Any(m => m.Powered && answers(m) && checks?.ReachesServers(m.Name) == false),
            };

        bool Forwards(Machine machine, bool orFallback) =>
            SimulatedTable.Forwards(machine.Topology, service, SimulatedTable.ReachOf(machine.Name, checks), orFallback);

        bool IsServedBy(Machine machine)
        {
            if (!ReferenceEquals(known[machine.Index].Topology, machine.Topology) || known[machine.Index].Dead != checks?.DeadServers)
                known[machine.Index] = (machine.Topology, checks?.DeadServers, Forwards(machine, usesFallback));
            return known[machine.Index].Forwards && answers(machine);
        }
    }

    private static string KeyOf(VirtualService service) => $"{service.Protocol} {service.Address}:{service.Port}";

    private static string KeyOf(Resource resource) => (resource as OcfResource)?.Is() ?? resource.Name;

    /// <summary>The kernel knows a program by its identity, which an edit may change.</summary>
    private static Func<Machine, bool> Runs(Cluster cluster, string key)
    {
        var (revisions, identities) = (0, Array.Empty<string>());
        return machine =>
        {
            if (revisions < cluster.Revisions.Count)
            {
                revisions = cluster.Revisions.Count;
                identities = [.. cluster.Revisions.SelectMany(revision => revision.Groups).SelectMany(group => group.Resources)
                    .Where(resource => KeyOf(resource) == key).Select(resource => resource.Identity).Distinct(StringComparer.Ordinal)];
            }

            foreach (var identity in identities)
            {
                if (machine.Kernel.Services.Contains(identity))
                    return true;
            }

            return false;
        };
    }

    /// <summary>While its rename waits, a program runs under its previous name. A second operator sees a service's new one.</summary>
    private string? OtherName() => kind == ImpactKind.Resource
        ? Edits.OtherName(subject)
        : cluster.Topology.VirtualServices.FirstOrDefault(service => KeyOf(service) == key)?.Name;

    private Machine? Server()
    {
        if (_server is { Powered: true } && isServedBy(_server))
            return _server;
        for (var i = 0; i < cluster.Machines.Count; i++)
        {
            if (cluster.Machines[i] is { Powered: true } machine && isServedBy(machine))
                return machine;
        }

        return null;
    }
}
