using System.Text.Json;
using ClusterPortal.Agent.Host.Peers.Relay;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Operations.Rollouts;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Daemon.Changes;

/// <summary>A second member that follows a rollout, so that a harmful change is also undone if the node that drives it is lost.</summary>
/// <param name="driver">The node on which the change was made.</param>
internal sealed class RolloutDeputy(Members members, string driver, string self, TimeProvider time)
{
    private static readonly TimeSpan AskEvery = TimeSpan.FromMilliseconds(500);

    /// <summary>The members that report before a change, and that it keeps.</summary>
    public static List<string> Candidates(ClusterStatus before, ClusterTopology changed)
    {
        var reporting = before.Nodes.Where(node => node.Connected).Select(node => node.Name);
        return [.. changed.Nodes.Select(node => node.Name).Intersect(reporting, StringComparer.Ordinal)];
    }

    /// <summary>Gives the rollout to the first other member that takes it. One that is too large for the relay has no deputy.</summary>
    /// <param name="json">The <see cref="RolloutStart"/>, as the driver has got it.</param>
    public static void Appoint(Members members, string driver, IEnumerable<string> candidates, string hash, string json)
    {
        if (json.Length > RelayAnswer.LongestJson)
            return;
        var command = new AgentCommand(Guid.Empty, RolloutDriver.Verb, Target: hash) { Peers = [driver], Rollout = json };
        foreach (var node in candidates.Where(node => node != driver))
        {
            // A member that does not answer may have taken it all the same, and would hold up the commit again.
            if (members.Ask(node, command) is not { Ok: false })
                return;
        }
    }

    /// <returns>The last progress that the driver has told. Unless that is over, the driver is lost and this node must go on.</returns>
    public RolloutProgress AwaitTurn(string hash, Func<bool> isCancelled)
    {
        var began = time.GetTimestamp();

        // A rollout that continues from this phase first lets the failover of the lost driver settle.
        var watching = RolloutProgress.Initial with { Phase = RolloutPhase.Watching };
        var progress = watching;
        while (!progress.IsOver && !isCancelled() && time.GetElapsedTime(began) < Rollout.LongestAbsence)
        {
            Task.Delay(AskEvery, time).GetAwaiter().GetResult();
            try
            {
                var answer = members.Ask(driver, new(Guid.Empty, RolloutDriver.Verb, Target: hash));
                if (answer is null && IsDriverLost())
                    return progress.Phase == RolloutPhase.Committing ? watching : progress;
                progress = answer is null ? progress : Read(answer);
            }
            catch (AgentException)
            {
                // This node's own agent is busy or restarts.
            }
        }

        return progress with { Phase = RolloutPhase.Unconfirmed };
    }

    /// <summary>An agent forgets a finished rollout when it restarts.</summary>
    private static RolloutProgress Read(CommandResult answer) => answer is { Ok: true, Findings: [var json] }
        ? JsonSerializer.Deserialize(json, RolloutJson.Default.RolloutProgress)!
        : RolloutProgress.Initial with { Phase = RolloutPhase.Unconfirmed };

    private bool IsDriverLost() => members.Reports([self]) is [{ Membership: { Quorate: true } membership }]
        && !membership.Partition.Contains(driver, StringComparer.Ordinal);
}
