using ClusterPortal.Agent.Core.Revisions;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Simulation.Scenarios;

/// <summary>The sentences about nodes that run from a file. The original file is the declared cluster.</summary>
internal static class FileStarts
{
    private static readonly TimeSpan LookEvery = TimeSpan.FromMilliseconds(700);

    public static void AddActions(Vocabulary<Stage> known)
    {
        known.Add("every node runs from a file", (s, _) => Begin(s));
        known.Add("the first file of {node} differs: {declarations...}", (s, a) =>
            Install(s.Cluster, s.Cluster[a[0]], Declarations.Of(a[1], s.Cluster.Revisions[0]).Topology));
        known.Add("{node} loses its volume and has the original file", (s, a) => LoseVolume(s.Cluster, a[0], s.Cluster.Revisions[0]));
        known.Add("{node} loses its volume and has the file of {node}", (s, a) => LoseVolume(s.Cluster, a[0], s.Cluster[a[1]].Topology));
    }

    private static void Begin(Stage stage)
    {
        foreach (var machine in stage.Cluster.Machines)
            Install(stage.Cluster, machine, stage.Cluster.Revisions[0]);
        KeepConfirming(stage);
    }

    private static void LoseVolume(Cluster cluster, string node, ClusterTopology file)
    {
        cluster[node].PowerOff();
        cluster[node].LoseDisk();
        Install(cluster, cluster[node], file);
    }

    private static void Install(Cluster cluster, Machine machine, ClusterTopology file)
    {
        var judgedBy = cluster.Current;
        machine.StartFromFile(cluster.AddRevision(MemberEdits.Envelope(1, "", file) with { Lineage = FirstRevision.Lineage }));
        cluster.Current = judgedBy;
    }

    private static void KeepConfirming(Stage stage) => stage.Cluster.Scheduler.After(LookEvery, () =>
    {
        foreach (var machine in stage.Cluster.Machines.Where(machine => machine.Healthy && NeedsConfirmation(stage, machine)))
            MemberEdits.Commit(stage, machine, machine.Topology);
        KeepConfirming(stage);
    });

    private static bool NeedsConfirmation(Stage stage, Machine machine)
    {
        var held = machine.Envelope!;
        if (FirstRevision.IsConfirmed(held))
            return false;
        var membersAgree = MemberEdits.Answering(stage.Cluster, machine).TrueForAll(member => member.Envelope!.Hash == held.Hash);
        var isServing = stage.Report(machine.Name).Groups.Any(group => group.State == GroupState.Started);
        return membersAgree && FirstRevision.NeedsConfirmation(held, MemberEdits.EditOn(stage, machine).HasQuorum, isServing);
    }
}
