using ClusterPortal.Agent.Operations.Planning;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Planning;

/// <summary>Gathers a cluster's <see cref="Situation"/>.</summary>
public sealed class Situations(RevisionStore store, Database database)
{
    internal async Task<Situation> OfAsync(LiveCluster cluster, CancellationToken cancellationToken)
    {
        cluster.Tick(); // the snapshot of a watched cluster can lag behind what was just admitted
        var (head, status) = (cluster.Head, cluster.Snapshots.Now.WithoutWatch());
        var revisions = new Dictionary<long, ClusterTopology> { [head.Revision.Number] = head.Topology };
        if (head.Trial?.Base is { } previous)
            revisions.TryAdd(previous.Number, CanonicalJson.ReadStored(previous.Document));
        try
        {
            foreach (var number in ClusterView.Of(status).Reports.Select(report => report.RevisionNumber).Distinct())
            {
                if (!revisions.ContainsKey(number) && !database.Away
                    && await store.FindAsync(head.Id, number, cancellationToken) is { } found)
                    revisions[number] = found.Topology;
            }
        }
        catch (Exception e) when (Database.IsAway(e))
        {
            // Such a node is taken to run the newest revision, which it is about to get.
        }

        return new(status, head.Topology, revisions, node => head.RevisionFor(node).Number);
    }
}
