using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Client.Shell.Verbs;

/// <summary>Waits until the nodes have agreed on new voters. If that needs a node which is not there yet, it only says so.</summary>
internal static class VoterChange
{
    private static readonly TimeSpan Longest = TimeSpan.FromSeconds(30);

    public static async Task AwaitAsync(long revision, TopologyPlan plan, Func<Task<ClusterStatus>> read, CommandWait wait)
    {
        if (!plan.Changes.Any(change => change.Pointer.Split('/') is [_, "quorum", ..] or [_, "nodes", _] or [_, "nodes", _, "votes"]))
            return;
        var saved = $"Revision {revision} is saved.";
        for (var began = wait.Elapsed; ; await wait.PauseAsync())
        {
            if (await wait.TryAsync(read, saved) is not { } status)
                continue;
            var view = ClusterView.Of(status);
            if (Pending(view) is not var (reason, needsNode))
                return;
            var message = $"The nodes have not agreed on the new voters yet: {reason}. {saved} See \"clusterportal status\".";
            var isLate = wait.Seconds is null ? wait.Elapsed - began > Longest : wait.HasTimedOut;
            if (isLate && status.Nodes.All(node => view.IsReporting(node.Name)))
                throw new CliException(wait.HasTimedOut ? ExitCode.TimedOut : ExitCode.Failed, message);
            if (isLate || needsNode)
            {
                Terminal.Note("warning: " + message);
                return;
            }
        }
    }

    /// <returns>Null: they have agreed, or no agent reports.</returns>
    private static (string Reason, bool NeedsNode)? Pending(ClusterView view)
    {
        if (view.Reports.All(report => report.IsObserving()))
            return null;
        var topology = view.Status.Topology;
        if (QuorumChange.Pending(view.Status, topology) is { } change)
            return ($"they wait for {string.Join(", ", change.WaitingFor)}", !change.WaitingFor.All(view.IsReporting));
        if (!view.HasQuorum)
            return ("there is no quorum", !topology.Nodes.All(node => view.IsReporting(node.Name)));
        var total = topology.Nodes.Sum(node => node.Votes);
        var names = topology.Nodes.Select(node => node.Name).ToList();
        return view.Deciding.FirstOrDefault(r => r.Membership.VotesTotal != total || !r.Membership.ViewMembers.All(names.Contains))
            is { } behind ? ($"{behind.Node} still counts the previous ones", false) : null;
    }
}
