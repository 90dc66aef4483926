using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Simulation.Scenarios;

/// <summary>Machines that are reinstalled, restored, cloned, reused or retired.</summary>
internal static class DiskActions
{
    public static void AddTo(Vocabulary<Stage> known)
    {
        known.Add("lose the disk of {node}", (s, a) => s.Cluster[a[0]].LoseDisk());
        known.Add("reinstall {node}", (s, a) => s.Cluster[a[0]].Reinstall());
        known.Add("replace {node} by a machine from another cluster", (s, a) => s.Cluster[a[0]].BringForeignState());
        known.Add("the disk of {node} fails", (s, a) => s.Cluster[a[0]].SetDisk(fails: true));
        known.Add("the disk of {node} works again", (s, a) => s.Cluster[a[0]].SetDisk(fails: false));
        known.Add("back up the disk of {node}", (s, a) => s.Cluster[a[0]].BackUp());
        known.Add("restore the disk of {node}", (s, a) => s.Cluster[a[0]].Restore(forgets: false));
        known.Add("restore the disk of {node}, and forget an outdated state", (s, a) =>
            s.Cluster[a[0]].Restore(forgets: !s.Cluster[a[0]].BackupIsOfUse));
        known.Add("recover quorum on {node} without {nodes...}", (s, a) =>
        {
            s.Cluster.Attributes.GiveUp();
            s.Cluster.Voters.Recovered();
            s.Tell(a[0], new VotersLost(Words.List(a[1])));
        });
        known.Add("give up the absent voters on {nodes...}", (s, a) => Recover(s.Cluster, Words.List(a[0])));
        known.Add("a clone of {node} boots, unless it would be a quorum by itself", (s, a) =>
        {
            if (s.AgentOn(a[0])?.Core is { } core
                && core.QuorumRules.All(rule => rule.Exclusive && !rule.Quorate(NodeSet.Of(core.Roster.IndexOf(a[0])))))
                s.Cluster[a[0]].StartClone();
        });
        known.Add("the clone of {node} is deleted", (s, a) => s.Cluster[a[0]].EndClone());
        known.Add("retire {node}", (s, a) =>
        {
            s.Cluster.Exemptions.Excuse(Exemption.RemovedIsOff);
            s.Cluster[a[0]].TakeRevision(s.Cluster.Revisions.Count - 1);
            s.Cluster[a[0]].PowerOff();
        });
    }

    /// <summary>The recovery of releases before 0.7.0, with forget-state.</summary>
    private static void Recover(Cluster cluster, string[] remaining)
    {
        cluster.Attributes.GiveUp();
        Array.ForEach(remaining, node => cluster[node].KillAgent());
        Array.ForEach(remaining, node => cluster[node].LoseDisk());
        cluster.Voters.Recovered();
        Array.ForEach(remaining, node => cluster[node].StartAgent());
    }
}
