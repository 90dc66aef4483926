using System.Diagnostics;
using ClusterPortal.Client.Shell.Portal;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Client.Shell.Verbs;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Client.Shell.PortalCommands;

/// <summary>Waits until the nodes have agreed on new voters. The revision is saved either way, so it only ever warns.</summary>
internal static class VoterChange
{
    private const int DefaultSeconds = 30;
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    public static async Task AwaitAsync(Session session, string cluster, long revision, IReadOnlyList<TopologyChange> changes)
    {
        if (session.Args.GetValue(Flags.NoWait)
            || !changes.Any(change => change.Pointer.Split('/') is [_, "quorum", ..] or [_, "nodes", _] or [_, "nodes", _, "votes"]))
            return;
        session.Continues = $"Revision {revision} is saved, and the nodes go on to agree on the new voters.";
        var (began, seconds) = (Stopwatch.StartNew(), session.Args.GetValue(Flags.Timeout) ?? DefaultSeconds);
        try
        {
            for (var isFirst = true; await PendingAsync(session, cluster, revision) is var (reason, isHopeless); isFirst = false)
            {
                if (isHopeless || began.Elapsed.TotalSeconds >= seconds)
                {
                    Terminal.Note($"warning: The nodes have not agreed on the new voters yet: {reason}. See \"clusterportal status\".");
                    return;
                }

                if (isFirst)
                    Terminal.Note($"Waiting up to {seconds} s for the nodes to agree on the new voters.");
                await Task.Delay(Interval, session.Cancel);
            }
        }
        catch (CliException e)
        {
            Terminal.Note($"warning: The revision is saved, but whether the nodes have agreed on it is unknown. {e.Message}");
        }
    }

    /// <returns>Null: they have agreed, or no agent reports. Hopeless: it takes more than time.</returns>
    private static async Task<(string Reason, bool IsHopeless)?> PendingAsync(Session session, string cluster, long revision)
    {
        var status = CliJson.Read<ClusterStatus>(await session.Portal.GetAsync(cluster + "/status"));
        var view = ClusterView.Of(status);
        if (view.Reports.All(report => report.IsObserving()))
            return null;
        if (status.Cluster.Revision < revision || view.Reports.Any(report => report.RevisionNumber < revision))
            return ($"not every node has revision {revision}", false);
        if (QuorumChange.Pending(status, status.Topology) is { } change)
            return ($"they wait for {string.Join(", ", change.WaitingFor)}", true);
        if (!view.HasQuorum)
            return ("there is no quorum", false);
        var (total, names) = (status.Topology.Nodes.Sum(n => n.Votes), status.Topology.Nodes.Select(n => n.Name).ToList());
        return view.Deciding.FirstOrDefault(r => r.Membership.VotesTotal != total || !r.Membership.ViewMembers.All(names.Contains))
            is { } behind ? ($"{behind.Node} still counts the previous ones", false) : null;
    }
}
