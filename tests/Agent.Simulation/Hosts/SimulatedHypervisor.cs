using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Simulation.Hosts;

/// <summary>Live migration on a simulated machine. A copy that resumes after its original has run on would corrupt the disk.</summary>
/// <param name="run">Lets a machine run here, and checks that it runs nowhere else.</param>
internal sealed class SimulatedHypervisor(AgentProcess process, Action<Resource> run)
{
    private readonly Machine _machine = process.Machine;
    private readonly Cluster _cluster = process.Cluster;
    private readonly Dictionary<string, (MigrateGroup Order, Action<Sentence?> Done)> _sending = new(StringComparer.Ordinal);

    /// <summary>An agent of the first version ignores the setting.</summary>
    public static ClusterTopology WithoutMigration(ClusterTopology topology) =>
        !topology.Groups.Any(group => LiveMigration.MachineOf(group.Resources) is not null) ? topology : topology with
        {
            Groups = [.. topology.Groups.Select(group => LiveMigration.MachineOf(group.Resources) is { } machine
                ? group with { Resources = [machine with { AllowMigrate = false }] }
                : group)],
        };

    public void Migrate(MigrateGroup order, Action<Sentence?> done)
    {
        var guest = order.Machine.Identity;
        switch (order.Step)
        {
            case MigrationStep.Send:
                Send(order, done);
                return;
            case MigrationStep.Abort:
                Interrupt(order.Group);
                break;
            case MigrationStep.Resume when _machine.Kernel.Copies.Remove(guest, out var age):
                if (age != _cluster.GuestAges[guest])
                    throw new InvariantException($"{_machine.Name} resumes a stale copy of {order.Machine.Name} (invariant 1)");
                run(order.Machine);
                _cluster.LiveMigrations++;
                break;
            case MigrationStep.Resume:
                done(Sentence.Verbatim("there is no copy"));
                return;
            default:
                _machine.Kernel.Copies.Remove(guest);
                break;
        }

        done(null);
    }

    /// <summary>It may be too late for that.</summary>
    public void Interrupt(string group)
    {
        if (_sending.ContainsKey(group))
            End(group, _cluster.HostRandom.OneIn(4) ? null : "it was aborted");
    }

    /// <summary>A boot destroys the copy that is left here, and outdates those elsewhere.</summary>
    public void Runs(Resource resource)
    {
        if (resource is not VmResource)
            return;
        _machine.Kernel.Copies.Remove(resource.Identity);
        Age(resource.Identity);
    }

    private void Send(MigrateGroup order, Action<Sentence?> done)
    {
        _sending.Add(order.Group, (order, done));
        var takes = _cluster.Troubles.Migration + _cluster.HostRandom.Between(TimeSpan.Zero, _cluster.Speed.StartMax * 10);
        _cluster.Scheduler.After(takes, () => process.Work(() =>
        {
            if (_sending.TryGetValue(order.Group, out var sending) && ReferenceEquals(sending.Order, order))
                End(order.Group, _cluster.Troubles.MigrationsFail ? "the connection broke" : _cluster.RandomStartFailure());
        }));
    }

    private void End(string group, string? error)
    {
        _sending.Remove(group, out var sending);
        var (guest, target) = (sending.Order.Machine.Identity, _cluster[sending.Order.Peer]);
        if (!target.Powered || !_machine.Kernel.Services.Contains(guest) || target.Kernel.Services.Contains(guest)
            || !target.Kernel.Copies.TryAdd(guest, _cluster.GuestAges[guest]))
            error = "libvirt refused";
        if (error is null)
            _machine.Kernel.Services.Remove(guest);
        else
            Age(guest);
        sending.Done(SimulatedPrograms.Refusal(error));
    }

    private void Age(string guest) => _cluster.GuestAges[guest] = _cluster.GuestAges.GetValueOrDefault(guest) + 1;
}
