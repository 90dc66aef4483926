using System.Collections.Concurrent;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Data.Recovery;
using ClusterPortal.Server.Live;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Remedies;
using ClusterPortal.Shared.Topology;
using Microsoft.AspNetCore.SignalR;

namespace ClusterPortal.Server.Agents;

/// <summary>Makes sure that the portal is not behind an agent before that agent is given a revision or keys.</summary>
public sealed partial class AgentReception(
    RevisionRecovery recovery, LiveClusters live, ClusterLoader loader, ReturnBarrier barrier,
        Database database, ILogger<AgentReception> log) : IDisposable
{
    /// <summary>What this replica has written as <see cref="ClusterRow.Applied"/>.</summary>
    private readonly ConcurrentDictionary<Guid, long> _applied = new();

    /// <summary>After a start every cluster reports at once, which would use up the database connections.</summary>
    private readonly SemaphoreSlim _noting = new(2, 2);

    public void Dispose() => _noting.Dispose();

    /// <returns>False: the agent has to send its state first.</returns>
    /// <exception cref="HubException">It cannot be welcomed without harm. It keeps what it has, and tries again.</exception>
    public async Task<bool> AdmitAsync(AgentRecord agent, AgentHello hello, CancellationToken cancellationToken)
    {
        var head = HeadOf(agent);
        if (head.IsWatched)
        {
            CheckWatcher(head, agent, hello);
            return true; // nothing is recovered from a machine that has added itself
        }

        if (!Agrees(head, hello) || head.Unknown.ContainsKey(agent.Id))
        {
            head = await ReconcileAsync(agent, hello, head, cancellationToken);
            if (head.Unknown.ContainsKey(agent.Id) || hello.KeyGeneration > head.Keys.Generation)
            {
                if (hello.State is null)
                    return false;
                _ = barrier.ArriveAsync(agent);
                throw new HubException($"The portal's database lacks revision {hello.RevisionNumber}, which this node keeps running. "
                    + "The portal cannot recover it from this node; its log says why.");
            }
        }

        var others = barrier.ArriveAsync(agent);
        if (hello is { RevisionNumber: > 0, KeyGeneration: null or 0 })
            await others.WaitAsync(cancellationToken);
        return true;
    }

    public ClusterHead HeadOf(AgentRecord agent) =>
        live.Find(agent.ClusterId)?.Head ?? throw new HubException("This agent's cluster has been deleted.");

    /// <summary>Records that the newest revision is in use, once for each revision. It never delays a report.</summary>
    public void Reported(ClusterHead head, NodeReport report)
    {
        if (report.RevisionHash != head.Revision.Hash || _applied.GetValueOrDefault(head.Id) == head.Revision.Number || database.Away)
            return;
        _applied[head.Id] = head.Revision.Number;
        _ = NoteAppliedAsync(head);
    }

    private static void CheckWatcher(ClusterHead head, AgentRecord agent, AgentHello hello)
    {
        if (hello.RevisionNumber > 0)
        {
            throw new HubException("The portal's database is from before this cluster was taken over. Run "
                + $"\"{AdoptionCommand.For(head.Name, agent.Node)}\", and then that file here. That stops nothing.");
        }
    }

    private bool Agrees(ClusterHead head, AgentHello hello) =>
        !(hello.KeyGeneration > head.Keys.Generation)
        && (hello.RevisionNumber <= 0
            || head.Continues(hello.RevisionNumber, hello.RevisionHash)
            || hello.RevisionNumber < _applied.GetValueOrDefault(head.Id) - 1);

    private async Task<ClusterHead> ReconcileAsync(
        AgentRecord agent, AgentHello hello, ClusterHead head, CancellationToken cancellationToken)
    {
        var state = hello.State is { } packed ? HeldState.Unpack(packed) : null;
        var revision = state?.Revision is { } sent && IsGenuine(sent, hello, head) ? sent : null;
        var isRefused = hello.State is not null && revision is null && hello.RevisionNumber > 0;
        if (isRefused)
            NotGenuine(log, agent.Node, head.Name, hello.RevisionNumber);
        var held = new Holding(agent.Node, hello.RevisionNumber, hello.RevisionHash)
        {
            Agent = agent,
            Revision = revision,
            Keys = isRefused ? null : state?.Keys,
            OnTrialAt = hello.OnTrial ? [agent.Node] : null,
        };
        try
        {
            var now = await recovery.ReconcileAsync(head.Id, held, cancellationToken) ?? head;
            if (state is not null && (now.Revision.Number, now.Keys.Generation) != (head.Revision.Number, head.Keys.Generation))
                Recovered(log, head.Name, agent.Node, now.Revision.Number);
            await loader.TakeAsync(now);
            return now;
        }
        catch (Exception e) when (Database.IsAway(e))
        {
            throw new HubException("The portal cannot check this node's revision until its database is back.", e);
        }
    }

    private static bool IsGenuine(RevisionEnvelope sent, AgentHello hello, ClusterHead head) =>
        (sent.ClusterId, sent.Number, sent.Hash) == (head.Id, hello.RevisionNumber, hello.RevisionHash)
        && RevisionSigning.Verify(sent, head.PortalKey) == RevisionVerdict.Valid
        && CanonicalJson.Parse(sent.Document).Topology is not null;

    private async Task NoteAppliedAsync(ClusterHead head)
    {
        await _noting.WaitAsync(CancellationToken.None);
        try
        {
            await recovery.NoteAppliedAsync(head.Id, head.Revision.Number, CancellationToken.None);
        }
        catch (Exception e) when (Database.IsAway(e))
        {
            _applied.TryRemove(head.Id, out _); // the next report tries again
        }
        finally
        {
            _noting.Release();
        }
    }

    [LoggerMessage(LogLevel.Warning, "The database was behind cluster {Cluster}. Recovered from {Node}; the revision is now {Revision}")]
    private static partial void Recovered(ILogger log, string cluster, string node, long revision);

    [LoggerMessage(LogLevel.Error, "Revision {Revision} from {Node} of {Cluster} is not signed by this portal, or is unreadable")]
    private static partial void NotGenuine(ILogger log, string node, string cluster, long revision);
}
