using ClusterPortal.Agent.Core.Revisions;
using ClusterPortal.Agent.Host.Daemon;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Cli.FromFile;

/// <summary>
/// Ends a new node whose peers run with another secret or name, before initdead lets it start a group or fence them.
/// Their packets cannot be authenticated, so they never stop a node that has served or has met a peer.
/// </summary>
internal sealed class SecondClusterGuard(AgentDaemon daemon, ClusterFiles files, TimeProvider time)
{
    private const int LooksInInitdead = 20;

    /// <summary>Ends only with the reason why the agent must stop, or with the cancellation.</summary>
    public async Task<AgentException> WatchAsync(CancellationToken cancel)
    {
        var initdead = TimeSpan.FromMilliseconds(daemon.Memory.Topology?.Timing.InitdeadMs ?? 0);
        // Where three nodes start together and one has the wrong secret, the other two need time to meet.
        await Task.Delay(initdead / 2, time, cancel);
        while (daemon.Memory.Revision is { } held && FirstRevision.Is(held))
        {
            if (Strangers(daemon.Duties.Status.Report()) is [_, ..] strangers)
                return Refusal(strangers);
            await Task.Delay(initdead / LooksInInitdead, time, cancel);
        }

        await Task.Delay(Timeout.InfiniteTimeSpan, time, cancel);
        throw new OperationCanceledException(cancel);
    }

    private static List<string> Strangers(NodeReport report)
    {
        if (report.Peers.Any(peer => peer.Up) || report.Groups.Any(group => group.State == GroupState.Started))
            return [];
        return [.. report.Warnings.Where(warning => NodeWarning.CodeOf(warning) == NodeWarning.OtherCluster).Select(NodeWarning.DetailOf)];
    }

    private AgentException Refusal(List<string> strangers) => new(
        $"This node has started nothing, because {string.Join(", and ", strangers)}. Give every node the same secret as in "
        + $"{files.Secret}, and the same name as in {files.Topology}, or correct them here.", ExitCodes.ConfigErrors);
}
