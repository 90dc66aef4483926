using System.Net;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Simulation;

/// <summary>
/// Where routers, a cloud and a switch send the traffic, and that they send it only to machines that serve it (invariant 8).
/// </summary>
internal sealed class DeliveryChecker(Cluster cluster)
{
    /// <summary>By VIP: the switch port of its virtual MAC, which follows the last frame from it.</summary>
    private readonly Dictionary<IPAddress, Machine> _ports = [];

    /// <value>Planned stops wait until the clients are reset.</value>
    public bool HasOpenConnections { get; set; }

    public static void Stops(Machine machine, StopGroup stop, ServedVips? served)
    {
        if (served?.Vips is [{ OnEveryMember: true }, ..] && stop.Reason is "lease-lost" or "gate-lost" or "view-without-me")
            throw new InvariantException($"{machine.Name} withdraws {stop.Group} because of {stop.Reason} (invariant 8)");
    }

    public void Serves(Machine machine, string group)
    {
        if (machine.Topology.Groups.Any(declared => declared.Name == group && IsInCloud(declared))
            && Drawing(group) is [var one, var other, ..] && !MaySplit())
            throw InvariantException.Split($"the cloud finds {group} on {one.Name} and on {other.Name} (invariant 8)");
    }

    /// <summary>A gratuitous ARP from a VIP's virtual MAC.</summary>
    public void Announces(Machine machine, IPAddress vip)
    {
        if (cluster.AllMachines.FirstOrDefault(other =>
            other != machine && other.Kernel.Answers(vip, other.Now) && !other.Kernel.Unguarded
            && !cluster.Gates.IsExcused(other)) is { } owner && !MaySplit())
            throw InvariantException.Split($"{machine.Name} takes the virtual MAC of {vip} from {owner.Name} (invariant 8)");
        _ports[vip] = machine;
    }

    /// <summary>What is wrong in a stable state; null: nothing.</summary>
    public string? Misdirected() => cluster.Topology.Groups.Where(group => !group.Disabled)
        .Select(group => group.IsActiveActive() ? WrongDirector(group) : WrongTarget(group) ?? WrongPort(group))
        .FirstOrDefault(wrong => wrong is not null);

    private static bool IsInCloud(Group group) => group.Resources.OfType<IpResource>().Any(group.IsInCloud);

    private bool MaySplit() => cluster.Exemptions.Excuse(Exemption.SplitBrain, cluster.BearsSplits);

    private List<Machine> Drawing(string group) =>
        [.. cluster.AllMachines.Where(machine => machine.Agent?.DrawsCloudTraffic(group) == true)];

    private List<Machine> Directors(Group group) => [.. ActiveActive.Directors(cluster.Topology, group).Select(name => cluster[name])];

    private string? WrongPort(Group group) =>
        (from vip in @group.Resources.OfType<IpResource>()
         where vip.VirtualMac is not null
         from owner in cluster.Machines
         where owner.Serves(vip) && _ports.GetValueOrDefault(IPAddress.Parse(vip.Address)) != owner
         select $"the switch does not send {vip.Address} to {owner.Name}").FirstOrDefault();

    private string? WrongTarget(Group group)
    {
        var (owners, drawing) = (cluster.Owners(group.Name), Drawing(group.Name));
        if (!group.DeliveredVips().Any())
            return null;
        if (!owners.SequenceEqual(drawing.Select(machine => machine.Name), StringComparer.Ordinal))
            return $"the traffic of {group.Name} does not go to just its owner {string.Join('+', owners)}";
        if (drawing is not [var owner] || IsReached(owner))
            return null;
        var members = owner.Agent!.Core.Report(owner.Now).Membership.ViewMembers;
        return Directors(group).Find(other => IsReached(other) && !other.Standby && members.Contains(other.Name)) is { } fit
            ? $"{group.Name} stays on {owner.Name}, although its traffic would reach {fit.Name}"
            : null;

        bool IsReached(Machine machine) => machine.DeliveryFaults.GetValueOrDefault(group.Name) == DeliveryFault.None;
    }

    /// <summary>Reckoned from the links and from what each director's checks find, without the heartbeats' content.</summary>
    private string? WrongDirector(Group group)
    {
        var (links, directors, announcing) = (cluster.Links(), Directors(group), cluster.Owners(group.Name));
        return cluster.Machines.Where(machine => machine.Healthy && ShouldAnnounce(machine) != announcing.Contains(machine.Name))
            .Select(machine => $"{machine.Name} {(ShouldAnnounce(machine) ? "does not announce" : "announces")} {group.Name}")
            .FirstOrDefault();

        Eligibility Checks(Machine machine) => machine.Conditions.GetValueOrDefault(group.Name);

        bool ShouldAnnounce(Machine machine)
        {
            var heard = directors.FindAll(other => links[machine.Index].Contains(other.Index));
            return directors.Contains(machine) && !machine.Standby
                && !heard.Exists(other => announcing.Contains(other.Name) && Checks(other).Weight > Checks(machine).Weight)
                && (!Checks(machine).HasNoServer || (heard.Count == directors.Count && machine.Agent!.Lease.Until > machine.Now));
        }
    }
}
