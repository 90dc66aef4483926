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

    /// <value>With <see cref="Subject"/>: how a plan would name it.</value>
    public string Kind => kind;

    public string Subject => subject;

    public string Key => key;

    /// <value>Null: it gets no answer now.</value>
    public string? Node { get; private set; }

    public int Gaps { get; private set; }

    /// <value>True time at which the last gap began.</value>
    public long LastGap { get; private set; }

    public double DowntimeMs => TimeSpan.FromTicks(_down + (cluster.Scheduler.Now - _downSince ?? 0)).TotalMilliseconds;

    /// <summary>One for everything that the topology wants served.</summary>
    public static List<Client> For(Cluster cluster, ClusterTopology topology)
    {
        topology = EnabledResources.Of(topology);
        var resources = topology.Groups.Where(group => !group.Disabled).SelectMany(group => group.Resources).ToList();
        List<Client> clients =
        [
            .. resources.OfType<IpResource>()
                .Select(vip => new Client(cluster, ImpactKind.Vip, vip.Address, vip.Address, Answers(vip.Address))),
            .. resources.OfType<OcfResource>()
                .Select(program => new Client(cluster, ImpactKind.Resource, program.Name, program.Is(), Runs(program))),
            .. from service in SimulatedTable.Services(topology)
               where service.RealServers.Any(server => server is { Drain: false, Weight: > 0 })
               let answers = Answers(service.Address!)
               select new Client(cluster, ImpactKind.Service, service.Name, $"{service.Address}:{service.Port}",
                   machine => answers(machine) && SimulatedTable.Forwards(machine.Topology, service.Address!, service.Port)),
        ];
        clients.ForEach(client => client.Node = client.Server());
        return clients;
    }

    /// <summary>While its rename waits, a program runs under its previous name.</summary>
    public bool IsSubjectOf(Impact impact) =>
        impact.Kind == kind && (impact.Subject == subject || (kind == ImpactKind.Resource && impact.Subject == Edits.OtherName(subject)));

    public void Ask()
    {
        var (before, now) = (Node, Node = Server());
        if (before is not null && now is null)
            (_downSince, LastGap, Gaps) = (cluster.Scheduler.Now, cluster.Scheduler.Now, Gaps + 1);
        else if (now is not null && _downSince is { } since)
            (_down, _downSince) = (_down + cluster.Scheduler.Now - since, null);
    }

    public override string ToString() => $"{Kind} {Subject}: {Gaps} gaps, {DowntimeMs:0} ms, now on {Node ?? "no node"}";

    private static Func<Machine, bool> Answers(string vip)
    {
        var address = IPAddress.Parse(vip);
        return machine => machine.Kernel.Addresses.Count > 0 && machine.Kernel.Answers(address, machine.Now);
    }

    /// <summary>A rename adds a suffix to the name, which is the end of the identity.</summary>
    private static Func<Machine, bool> Runs(OcfResource program)
    {
        var (plain, renamed) =
            ((program with { Name = program.Is() }).Identity, (program with { Name = program.Is() + Edits.Renamed }).Identity);
        return machine => machine.Kernel.Services.Contains(plain) || machine.Kernel.Services.Contains(renamed);
    }

    private string? Server()
    {
        for (var i = 0; i < cluster.Machines.Count; i++)
        {
            if (cluster.Machines[i] is { Powered: true } machine && isServedBy(machine))
                return machine.Name;
        }

        return null;
    }
}
