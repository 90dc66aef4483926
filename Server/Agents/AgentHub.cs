using System.Security.Claims;
using ClusterPortal.Server.Access;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live;
using ClusterPortal.Shared.Contracts;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.SignalR;

namespace ClusterPortal.Server.Agents;

/// <summary>Where agents report and are told. Who speaks is what the connection's credentials say, never what a message says.</summary>
[Authorize(Policy = AgentAuthentication.SchemeName)]
public sealed class AgentHub(
    AgentDirectory agents, AgentConnections connections, AgentReception reception, LiveClusters live, AgentEvents store,
    PortalEvents portalEvents, Pacing pacing, IdentityClaims claims, CloneArbiter arbiter, PortalClock clock, TimeProvider time)
    : Hub<IAgentClient>, IAgentHub
{
    /// <summary>As <see cref="IAgentHub.Events"/> says.</summary>
    public const int MaxEvents = 200;

    private const string Key = "agent";

    private AgentConnection Connection => (AgentConnection)Context.Items[Key]!;

    /// <summary>For every call but the hello. A clone's events would take the sequence numbers of the original's.</summary>
    private AgentConnection Me => Connection switch
    {
        { IsAdmitted: true } admitted => admitted,
        { Origin.Incarnation: null } withoutHello => Admit(withoutHello),
        _ => throw new HubException("Another machine is connected with this identity."),
    };

    public override Task OnConnectedAsync()
    {
        var id = Guid.Parse(Context.User!.FindFirstValue(ClaimTypes.NameIdentifier)!);
        if (agents.Find(id) is not { } agent)
        {
            Context.Abort(); // revoked between signing in and here
            return Task.CompletedTask;
        }

        var origin = new AgentOrigin(Callers.AddressOf(Context.GetHttpContext()!), Incarnation: null);
        var connection = new AgentConnection(agent, Context) { Origin = origin };
        Context.Items[Key] = connection;
        // A refused agent tries again every few seconds. It must neither count as connected nor flood the history.
        if (!claims.IsHeld(agent) && live.Find(agent.ClusterId)?.IsRefused(agent.Node) != true)
            Admit(connection);
        return Task.CompletedTask;
    }

    public override Task OnDisconnectedAsync(Exception? exception)
    {
        if (!Context.Items.TryGetValue(Key, out var me) || me is not AgentConnection connection)
            return Task.CompletedTask;
        lock (connection.Admission)
            connection.IsClosed = true;
        if (connections.Remove(connection))
        {
            ShowConnection(connection.Agent);
            connections.Changed.Give();
            if (!IsTurnedAway(connection.Agent))
                portalEvents.Say(connection.Agent.ClusterId, EventKind.AgentDisconnected,
                    EventSeverity.Warning, ("node", connection.Agent.Node));
        }

        return Task.CompletedTask;
    }

    public async Task<AgentWelcome> Hello(AgentHello hello)
    {
        RefuseIfTooOld(Connection.Agent, hello.AgentVersion);
        await ClaimAsync(Connection, hello);
        var agent = Me.Agent;

        // A probe is no member: it gets neither keys nor revisions.
        var bare = new AgentWelcome(reception.HeadOf(agent).Name, agent.Node, NoKeys, Revision: null, agents.LastSequence(agent.Id));
        if (agent.IsProbe)
        {
            Me.Probing = (hello.ProbeUrl, null);
            return bare;
        }

        if (!await reception.AdmitAsync(agent, hello, Context.ConnectionAborted))
            return bare with { WantsState = true };
        Me.Pace ??= ReportPace.EverySecond;
        var head = Me.Welcome(hello, () => reception.HeadOf(agent));
        var revision = head.RevisionFor(agent.Node);
        var hasIt = (hello.RevisionNumber, hello.RevisionHash, hello.OnTrial) == (revision.Number, revision.Hash, revision.OnTrial);
        var due = hasIt || revision.Number < hello.RevisionNumber ? null : revision;
        return bare with { Keys = head.KeysForAgents, Revision = due, TakesWatch = true };
    }

    public Task Report(NodeReport report)
    {
        var me = Active();
        if (live.Find(me.Agent.ClusterId) is not { } cluster)
            return Task.CompletedTask;
        if (me.Agent.IsProbe)
            return TakeFromProbeAsync(me, cluster, report);
        Publish(me, cluster, arbiter.WithWarning(me, cluster.Redactor.Clean(me.Joiner.Join(report) with { Node = me.Agent.Node })));
        reception.Reported(cluster.Head, report);
        if (me.HasOvertaken(report))
            Context.Abort(); // a peer handed it a revision as it connected: its next hello sorts that out
        return PaceAsync(me, cluster);
    }

    public Task Alive()
    {
        var me = Active();
        if (me.Latest is not ({ } heard, var changes, _) || live.Find(me.Agent.ClusterId) is not { } cluster)
            return Task.CompletedTask;
        var now = time.GetUtcNow();
        cluster.Confirmed(me.Agent.Node, now);
        me.Latest = (heard, changes, now);
        return PaceAsync(me, cluster);
    }

    public Task Rows(ReportRows rows)
    {
        if (!Me.Agent.IsProbe)
            Active().Joiner.Take(rows);
        return Task.CompletedTask;
    }

    public async Task<long> Events(IReadOnlyList<NodeEvent> events)
    {
        if (events.Count > MaxEvents)
            throw new HubException($"{events.Count} events at once; at most {MaxEvents} are taken.");
        return await store.StoreAsync(Me.Agent, events);
    }

    public Task<string> Clock() => Task.FromResult(clock.Now.ToString());

    private void Publish(AgentConnection me, LiveCluster cluster, NodeReport report)
    {
        var now = time.GetUtcNow();
        var isNews = cluster.Reported(report, now);
        me.Latest = (new(report, now), me.Latest.Changes + (isNews ? 1 : 0), now);
        if (isNews)
            connections.Changed.Give();
    }

    /// <summary>Only its observations are taken, and none if a node has since been given its name.</summary>
    private Task TakeFromProbeAsync(AgentConnection me, LiveCluster cluster, NodeReport report)
    {
        var head = cluster.Head;
        if (report.Observations is null || head.Topology.Nodes.Any(node => node.Name == me.Agent.Node))
            return Task.CompletedTask;
        Publish(me, cluster, cluster.Redactor.Clean(new NodeReport
        {
            Node = me.Agent.Node,
            Incarnation = report.Incarnation,
            Sequence = report.Sequence,
            At = report.At,
            AgentVersion = report.AgentVersion,
            UptimeMs = report.UptimeMs,
            RevisionNumber = report.RevisionNumber,
            Observations = [.. report.Observations.Where(seen => seen is { Group: not null, Addresses: not null })],
        }));
        if (me.Probing.Hash == head.Revision.Hash)
            return Task.CompletedTask;
        me.Probing = (me.Probing.Url, head.Revision.Hash);
        return Clients.Caller.SetTargets(ProbeTargets.Of(head.Revision.Number, head.Topology, me.Probing.Url));
    }

    private void RefuseIfTooOld(AgentRecord agent, string version)
    {
        var isTooOld = PreviousRelease.IsNewerThan(version);
        live.Find(agent.ClusterId)?.Refused(agent.Node, isTooOld ? version : null);
        if (isTooOld)
            throw new HubException(PreviousRelease.Refusal(agent.Node, version).ToString());
    }

    private async Task ClaimAsync(AgentConnection me, AgentHello hello)
    {
        me.Origin = me.Origin with { Incarnation = hello.Incarnation };
        if (!me.IsAdmitted && await claims.HolderAgainstAsync(me, Context.ConnectionAborted) is { } holder)
        {
            throw new HubException($"Two machines use the identity of {me.Agent.Node}: {holder} and this one, {me.Origin.Address}. "
                + "The portal keeps the other. On the copy, stop the agent, or enrol it as a node of its own.");
        }

        Admit(me);
    }

    private AgentConnection Admit(AgentConnection connection)
    {
        var agent = connection.Agent;
        lock (connection.Admission)
        {
            if (connection.IsAdmitted || connection.IsClosed)
                return connection;
            (connection.IsAdmitted, connection.UndisputedAt) = (true, time.GetTimestamp());
            connections.Add(connection);
            ShowConnection(agent);
        }

        if (agents.Find(agent.Id) is null)
            Context.Abort(); // revoked meanwhile
        connections.Changed.Give();
        if (!IsTurnedAway(agent))
            portalEvents.Say(agent.ClusterId, EventKind.AgentConnected, EventSeverity.Info, ("node", agent.Node));
        return connection;
    }

    private void ShowConnection(AgentRecord agent) =>
        live.Find(agent.ClusterId)?.Connected(agent.Node, () => connections.Of(agent.Id) is not null);

    private AgentConnection Active()
    {
        var me = Me;
        me.ActiveAt = time.GetTimestamp();
        claims.Recheck(me);
        return me;
    }

    private Task PaceAsync(AgentConnection me, LiveCluster cluster) =>
        me.Pace is not null && pacing.Of(cluster) is var wanted && wanted != me.Pace
            ? Clients.Caller.SetPace(me.Pace = wanted)
            : Task.CompletedTask;

    /// <summary>It tries again every few seconds, which would flood the history.</summary>
    private bool IsTurnedAway(AgentRecord agent) => live.Find(agent.ClusterId)?.Head.Unknown.ContainsKey(agent.Id) == true;

    internal static readonly KeyRing NoKeys = new() { SendWith = 0, Keys = [] };
}
