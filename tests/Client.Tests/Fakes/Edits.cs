using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Tests.Fakes;

/// <summary>Variations of the sample cluster.</summary>
public static class Edits
{
    public static ClusterStatus WithAll(this ClusterStatus status, Func<NodeReport, NodeReport> change) =>
        status with { Nodes = [.. status.Nodes.Select(n => n with { Report = change(n.Report!) })] };

    public static ClusterStatus With(this ClusterStatus status, string node, Func<NodeReport, NodeReport> change) =>
        status.WithAll(report => report.Node == node ? change(report) : report);

    public static ClusterStatus WithPlan(this ClusterStatus status, params PlacementReport[] plan) =>
        status.WithAll(report => report.Placement.Count > 0 ? report with { Placement = plan } : report);

    public static ClusterStatus WithSilent(this ClusterStatus status, string node) =>
        status with { Nodes = [.. status.Nodes.Select(n => n.Name == node ? n with { Connected = false } : n)] };

    public static ClusterStatus RollingOut(this ClusterStatus status)
    {
        var rollout = new ClusterOperation
        {
            Id = Guid.NewGuid(),
            Kind = OperationKind.Apply,
            Subject = "revision",
            By = "ada",
            StartedAt = status.At,
            State = OperationState.Running,
        };
        return status with { Operations = [rollout] };
    }

    /// <summary>A real table, no failing check and no warning.</summary>
    public static ClusterStatus Calm(this ClusterStatus status) => status.WithAll(r => r with
    {
        Checks = [],
        Warnings = [],
        Table = r.Table.Kind == TableKind.None ? r.Table : r.Table with { Kind = TableKind.Kernel },
    });

    /// <summary>The group is a virtual machine without a VIP.</summary>
    public static ClusterStatus AsHypervisors(this ClusterStatus status) =>
        status.Calm().WithAll(r => r with { Addresses = [], Table = new() }) with
        {
            Topology = status.Topology with
            {
                VirtualServices = [],
                Groups = [new() { Name = "lvs", Resources = [new VmResource { Name = "guest", Config = "/etc/libvirt/guest.xml" }] }],
            },
        };

    /// <summary>All four nodes are members, and the group runs on this one.</summary>
    public static ClusterStatus RunningOn(string owner)
    {
        var healthy = Samples.Healthy();
        string[] all = [.. healthy.Nodes.Select(n => n.Name)];
        return (healthy with { Nodes = [.. all.Select(name => Samples.Node(name, all, owner))] }).Calm();
    }

    public static ClusterStatus WithoutQuorum()
    {
        string[] left = ["lvs-backup", "web1"];
        var nodes = Samples.Healthy().Nodes.Select(n =>
            left.Contains(n.Name) ? Samples.Node(n.Name, left, owner: null) : Samples.Silent(n.Name));
        return (Samples.Healthy() with { Nodes = [.. nodes] }).Calm();
    }
}
