using static ClusterPortal.Machines.Tests.GuestCluster;

namespace ClusterPortal.Machines.Tests.Services;

/// <summary>One fault of the database soak, from its cause to its repair.</summary>
internal sealed class DatabaseFault(GuideCluster cluster, DatabaseFault.Kinds kind, string node)
{
    private string? _boot;

    public enum Kinds
    {
        Maintenance,
        Standby,
        KilledAgent,
        HungAgent,
        ReplicationCut,
        Partition,
        Reboot,
        PowerCut,
        FullDisk,
        PowerCutOfAll,
    }

    public Kinds Kind => kind;

    public string Node => node;

    /// <summary>The node does not vote, and does not return unless it is fenced, which also switches it on again.</summary>
    public bool KeepsNodeAway =>
        kind is Kinds.HungAgent or Kinds.Partition or Kinds.PowerCut && (!cluster.IsOn(node) || cluster.BootOf(node) == _boot);

    public void Cause()
    {
        _boot = cluster.BootOf(node);
        switch (kind)
        {
            case Kinds.Maintenance: Maintain(true); break;
            case Kinds.Standby: cluster.Insist(node, $"{Unit} standby --no-wait"); break;
            case Kinds.KilledAgent: Signal("KILL"); break;
            case Kinds.HungAgent: Signal("STOP"); break;
            case Kinds.ReplicationCut: cluster.Block(node, GuideDatabase.ReplicationPort); break;
            case Kinds.Partition: cluster.Connect(node, connected: false); break;
            case Kinds.Reboot: cluster.Try(node, "systemctl start --no-block --job-mode=replace-irreversibly reboot.target"); break;
            case Kinds.PowerCut: cluster.PowerOff(node); break;
            case Kinds.PowerCutOfAll: cluster.CutAllPower(); break;
            case Kinds.FullDisk: cluster.Run(node, "fallocate -l 8G /var/filler || cat /dev/zero >/var/filler2 || sync"); break;
        }
    }

    /// <summary>Cables and power come first, because the other repairs need a running node.</summary>
    public void RepairHardware()
    {
        if (kind == Kinds.ReplicationCut)
            cluster.Unblock(node);
        if (kind == Kinds.Partition && cluster.IsOn(node))
            cluster.Connect(node, connected: true);
        if (kind == Kinds.PowerCut)
            cluster.PowerOn(node);
        if (kind == Kinds.HungAgent)
            Signal("CONT");
        if (kind == Kinds.Reboot)
            cluster.Until(() => cluster.BootOf(node) is { } boot && boot != _boot, $"{node} has not rebooted");
    }

    public void RepairSoftware()
    {
        if (kind == Kinds.Maintenance)
            Maintain(false);
        if (kind is Kinds.Standby or Kinds.FullDisk)
            cluster.Insist(node, kind == Kinds.Standby ? $"{Unit} online" : "rm -f /var/filler /var/filler2");
    }

    public override string ToString() => kind == Kinds.PowerCutOfAll ? $"{kind}" : $"{kind} of {node}";

    private void Signal(string signal) => cluster.Try(node, $"systemctl kill --kill-whom=main --signal={signal} {Unit}");

    /// <summary>It begins in a whole cluster, and may end while a database node is away.</summary>
    private void Maintain(bool begins)
    {
        var nodes = cluster.Topology.Nodes.Select(n => n with { Maintenance = begins && n.Name == node });
        cluster.Apply("witness", cluster.Topology with { Nodes = [.. nodes] }, begins ? "" : "--without db1 --without db2");
    }
}
