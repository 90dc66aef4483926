using ClusterPortal.Server.Live;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Server.Agents;

/// <summary>
/// Decides between an agent's connection to this replica and a newer one with the same identity, on any replica. After a restart, a reboot
/// or a reconnection the older one is closed or silent. Only if it goes on reporting do two machines use the identity.
/// </summary>
public sealed partial class CloneArbiter(LiveClusters live, TimeProvider time, ILogger<CloneArbiter> log)
{
    /// <summary>Forwarded between replicas like an operator's command, and never passed to an agent.</summary>
    internal const string Verb = "claim-identity";

    /// <summary>The last reports of an agent that has just ended may still be on their way for this long.</summary>
    private static readonly TimeSpan InTransit = TimeSpan.FromSeconds(1);

    /// <summary>An agent reports at least every 2 s, and waits 10 s for its welcome.</summary>
    internal static readonly TimeSpan LongestWait = TimeSpan.FromSeconds(4);

    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(50);

    /// <summary>A refused agent tries again within 5 s.</summary>
    private static readonly TimeSpan Remembered = TimeSpan.FromSeconds(20);

    /// <summary>True: the holder keeps the identity, and the claimant is refused.</summary>
    internal async Task<bool> KeepsAsync(AgentConnection holder, AgentOrigin claimant, CancellationToken cancellationToken)
    {
        if (holder.Origin == claimant)
            return false;
        var began = time.GetTimestamp();
        while (time.GetElapsedTime(began, holder.ActiveAt) < InTransit)
        {
            if (holder.IsClosed || time.GetElapsedTime(began) > LongestWait)
                return false;
            await Task.Delay(Poll, time, cancellationToken);
        }

        if (IsOutsider(holder))
        {
            holder.Context.Abort(); // it is refused when it returns
            return false;
        }

        if (CloneOf(holder) != claimant.Address)
            LogClone(log, holder.Agent.Node, holder.Origin.Address, claimant.Address);
        holder.Clone = new(claimant.Address, time.GetTimestamp());
        return true;
    }

    /// <summary>For another replica. The finding is the holder's address if it keeps the identity.</summary>
    internal async Task<CommandResult> AnswerAsync(AgentConnection holder, AgentCommand claim) =>
        await KeepsAsync(holder, AgentOrigin.Of(claim), CancellationToken.None)
            ? new(Ok: true, Findings: [holder.Origin.Address])
            : new(Ok: true);

    /// <summary>In the report, the warning reaches every replica, the verdict and the alerts.</summary>
    internal NodeReport WithWarning(AgentConnection holder, NodeReport report) => CloneOf(holder) is { } clone
        ? report with { Warnings = [.. report.Warnings, $"{NodeWarning.Cloned} {holder.Origin.Address}, {clone}"] }
        : report;

    private string? CloneOf(AgentConnection holder) =>
        holder.Clone is { } clone && time.GetElapsedTime(clone.At) < Remembered ? clone.Address : null;

    /// <summary>Its peers exchange heartbeats with the node, but not with this agent: the clone was first to connect.</summary>
    private bool IsOutsider(AgentConnection holder) =>
        holder.Latest.Heard?.Report is { } own && !own.Peers.Any(peer => peer.Up)
        && live.Find(holder.Agent.ClusterId)?.Snapshots.Now.Nodes.Any(node => Freshness.IsFresh(node, time.GetUtcNow())
            && node.Report!.Peers.Any(peer => peer.Up && peer.Node == own.Node)) == true;

    [LoggerMessage(LogLevel.Warning, "Two machines use the identity of {Node}. Keeping {Kept} and refusing {Refused}")]
    private static partial void LogClone(ILogger log, string node, string kept, string refused);
}

/// <summary>Which process is behind a connection.</summary>
/// <param name="Incarnation">Null until its hello.</param>
internal sealed record AgentOrigin(string Address, string? Incarnation)
{
    public static AgentOrigin Of(AgentCommand claim) => new(claim.Target ?? "", claim.Agent);

    public AgentCommand ToClaim() => new(Guid.NewGuid(), CloneArbiter.Verb, Target: Address) { Agent = Incarnation };
}

/// <param name="At">The timestamp of its latest attempt.</param>
internal sealed record RefusedClone(string Address, long At);
