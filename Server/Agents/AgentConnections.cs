using System.Collections.Concurrent;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live;
using ClusterPortal.Shared.Contracts;
using Microsoft.AspNetCore.SignalR;

namespace ClusterPortal.Server.Agents;

/// <summary>One agent's connection to this replica, and what it was told last.</summary>
public sealed class AgentConnection(AgentRecord agent, HubCallerContext context)
{
    private readonly Lock _telling = new();
    private long _revision;
    private bool _onTrial;
    private bool _isWatcher;
    private KeyRing? _keys;
    private (HeardReport?, long, DateTimeOffset) _latest;

    public AgentRecord Agent => agent;

    public HubCallerContext Context => context;

    public ReportJoiner Joiner { get; } = new();

    /// <value>The newest report, how often the node's state has changed on this connection, and when it was last confirmed.</value>
    public (HeardReport? Heard, long Changes, DateTimeOffset ConfirmedAt) Latest
    {
        get
        {
            lock (_telling)
                return _latest;
        }

        set
        {
            lock (_telling)
                _latest = value;
        }
    }

    internal AgentOrigin Origin { get; set; } = new("", Incarnation: null);

    /// <value>It is, or was, its agent's connection. One that finds the identity in use has to claim it first.</value>
    internal bool IsAdmitted { get; set; }

    internal bool IsClosed { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <value>Orders its admission and its end.</value>
    internal Lock Admission { get; } = new();

    /// <value>The timestamp of its latest report or sign of life.</value>
    internal long ActiveAt { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <value>The machine that was last refused because this connection holds the identity.</value>
    internal RefusedClone? Clone { get; set; }

    /// <value>For <see cref="IdentityClaims.Recheck"/>: when no other replica had the agent, or that was last questioned.</value>
    internal long UndisputedAt { get; set; }

    internal Task Recheck { get; set; } = Task.CompletedTask;

    /// <value>What it was told last; null: it is a probe, or has not been welcomed.</value>
    public ReportPace? Pace { get; set; }

    /// <value>Of a probe: its URL, and the hash of the revision whose targets it was given last.</value>
    internal (Uri? Url, string? Hash) Probing { get; set; }

    /// <summary>
    /// Nothing is pushed before this: the agent may be ahead of the portal. Returns the head that the welcome is made of.
    /// </summary>
    /// <param name="newest">Read under the lock, so that no change falls between the welcome and the first push.</param>
    public ClusterHead Welcome(AgentHello hello, Func<ClusterHead> newest)
    {
        lock (_telling)
        {
            var head = newest();
            var revision = head.RevisionFor(agent.Node);
            _revision = Math.Max(revision.Number, hello.RevisionNumber);
            _onTrial = revision.OnTrial;
            _keys = head.KeysForAgents;
            _isWatcher = head.IsWatched;
            return head;
        }
    }

    /// <summary>It reports a revision that it neither had nor was given.</summary>
    public bool HasOvertaken(NodeReport report)
    {
        lock (_telling)
            return _keys is not null && report.RevisionHash.Length > 0 && report.RevisionNumber > _revision;
    }

    /// <summary>Calls <paramref name="tell"/> with what of the head is new to the agent; in the order of the heads, since older ones are passed over.</summary>
    public void Tell(ClusterHead head, Action<RevisionEnvelope?, KeyRing?> tell)
    {
        lock (_telling)
        {
            if (_keys is null)
                return;
            if (head.IsWatched && !_isWatcher)
                return; // it is from before the take-over, and a member must keep its keys
            var revision = head.RevisionFor(agent.Node);
            var keys = head.KeysForAgents;
            var isNewRing = keys.Generation > _keys.Generation;
            var becomesMember = _isWatcher && !head.IsWatched;
            var endsTrial = revision.Number == _revision && _onTrial && !revision.OnTrial;
            var isNew = becomesMember || revision.Number > _revision || endsTrial;
            tell(isNew ? revision : null, isNewRing ? keys : null);
            _isWatcher = head.IsWatched;
            if (isNewRing)
                _keys = keys;
            if (isNew)
                (_revision, _onTrial) = (revision.Number, revision.OnTrial);
        }
    }
}

/// <summary>The agents connected to this replica. Adding a second connection of an agent ends the first.</summary>
public sealed partial class AgentConnections(AgentDirectory agents, IHubContext<AgentHub, IAgentClient> hub, ILogger<AgentConnections> log)
{
    private static readonly TimeSpan PushTimeout = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<Guid, AgentConnection> _connections = new();

    public IEnumerable<AgentConnection> All => _connections.Select(c => c.Value);

    /// <value>Given when an agent comes, goes or changes its state.</value>
    public Nudge Changed { get; } = new();

    public void Add(AgentConnection connection)
    {
        AgentConnection? before = null;
        _connections.AddOrUpdate(connection.Agent.Id, connection, (_, older) =>
        {
            before = older;
            return connection;
        });
        before?.Context.Abort();
    }

    /// <summary>False: another connection of that agent has taken its place already.</summary>
    public bool Remove(AgentConnection connection) =>
        _connections.TryRemove(KeyValuePair.Create(connection.Agent.Id, connection));

    public void Abort(Guid agent)
    {
        if (_connections.TryGetValue(agent, out var connection))
            connection.Context.Abort();
    }

    public AgentConnection? Of(Guid agent) => _connections.GetValueOrDefault(agent);

    public AgentConnection? Of(Guid clusterId, string node) =>
        NodesOf(clusterId).FirstOrDefault(c => c.Agent.Node == node);

    /// <summary>Tells every agent of a cluster that is connected here what is new for it. It waits for none of them.</summary>
    /// <param name="newest">Read once for each agent, so that a push that was overtaken sends nothing old.</param>
    public void Push(Guid clusterId, Func<ClusterHead?> newest)
    {
        foreach (var connection in NodesOf(clusterId))
            _ = PushAsync(connection, newest);
    }

    private IEnumerable<AgentConnection> NodesOf(Guid clusterId) =>
        agents.Of(clusterId).Where(a => !a.IsProbe).Select(a => _connections.GetValueOrDefault(a.Id)).OfType<AgentConnection>();

    private async Task PushAsync(AgentConnection connection, Func<ClusterHead?> newest)
    {
        if (newest() is not { } head)
            return;
        try
        {
            List<Task> sending = [];
            var client = hub.Clients.Client(connection.Context.ConnectionId);
            connection.Tell(head, (revision, keys) =>
            {
                if (keys is not null)
                    sending.Add(client.ApplyKeys(keys));
                if (revision is not null)
                    sending.Add(client.ApplyRevision(revision));
            });
            await Task.WhenAll(sending).WaitAsync(PushTimeout);
        }
        catch (Exception e) // nobody awaits this
        {
            NotPushed(log, head.Revision.Number, connection.Agent.Node, e.Message);
            connection.Context.Abort(); // it asks again when it is back
        }
    }

    /// <summary>Hands an operator's command to a node's agent and waits for its answer.</summary>
    public async Task<CommandResult?> ExecuteAsync(AgentConnection connection, AgentCommand command, TimeSpan timeout, CancellationToken cancellationToken)
    {
        try
        {
            return await hub.Clients.Client(connection.Context.ConnectionId).Execute(command).WaitAsync(timeout, cancellationToken);
        }
        catch (Exception e) when (e is TimeoutException or IOException or HubException)
        {
            NotExecuted(log, command.Verb, connection.Agent.Node, e.Message);
            return null;
        }
    }

    [LoggerMessage(LogLevel.Warning, "Revision {Revision} did not reach {Node}: {Reason}")]
    private static partial void NotPushed(ILogger log, long revision, string node, string reason);

    [LoggerMessage(LogLevel.Warning, "{Verb} was not answered by {Node}: {Reason}")]
    private static partial void NotExecuted(ILogger log, string verb, string node, string reason);
}
