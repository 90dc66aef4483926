using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Replication;
using ClusterPortal.Agent.Core.Routines;

namespace ClusterPortal.Agent.Core.Promotion;

/// <summary>
/// Reads and writes the cluster's attributes. Without quorum, this node's own transient attributes change only here and are sent later,
/// because OCF agents repeat such a write until it succeeds before they demote or stop.
/// </summary>
/// <param name="post">Hands a request to the node's loop.</param>
public sealed class AttributeSession(string node, IRoutineClock clock, Action<NodeInput> post)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    private readonly Dictionary<ulong, AttributeOutcome?> _answers = [];
    private readonly Dictionary<AttributeKey, AttributeValue> _unsent = [];
    private AttributeStatus _status = new(AttributeAccess.NoQuorum, AttributeTable.Empty, []);
    private Routine _change = new();
    private bool _isPolling;
    private ulong _lastId;

    public string Node => node;

    public AttributeAccess Access => _status.Access;

    public bool IsOnline => Access is AttributeAccess.Current or AttributeAccess.Joining;

    /// <value>The last committed table, which may be out of date.</value>
    public AttributeTable Table => _status.Table;

    /// <inheritdoc cref="AttributeStatus.UnseenCopies"/>
    internal IReadOnlyList<string> UnseenCopies => _status.UnseenCopies;

    /// <inheritdoc cref="AttributeStatus.AreAllUpgraded"/>
    internal bool AreAllUpgraded => _status.AreAllUpgraded;

    /// <inheritdoc cref="AttributeStatus.Era"/>
    internal ulong Era => _status.Era;

    /// <inheritdoc cref="AttributeStatus.IsInService"/>
    internal bool IsInService => _status.IsInService;

    internal IRoutineClock Clock => clock;

    internal RoleTrouble TroubleOf(string clone) => _status.Troubles.GetValueOrDefault(clone);

    /// <summary>The table with the writes that were made without quorum.</summary>
    public AttributeTable LocalTable() => _unsent.Values.Aggregate(Table, (table, change) => table.With(change));

    public void Take(AttributeStatus status)
    {
        _status = status;
        foreach (var (id, outcome) in status.Answers.Where(answer => _answers.ContainsKey(answer.Id)))
            _answers[id] = outcome;
        if (IsOnline)
            SendUnsent();
        Wake();
    }

    /// <summary>A table with every acknowledged write; null: no quorum confirms one.</summary>
    public async Routine<AttributeTable?> Read(CancellationToken cancellation) =>
        await Ask(change: null, cancellation) == AttributeOutcome.Done ? Table : null;

    public async Routine<AttributeOutcome> Write(AttributeValue change, CancellationToken cancellation)
    {
        var outcome = await Ask(change, cancellation);
        if (outcome != AttributeOutcome.Unavailable || IsOnline || change.Key.Scope != AttributeScope.Transient || change.Key.Node != node)
            return outcome;
        if (!change.IsWithinLimits || (_unsent.Count == AttributeTable.MostValues && !_unsent.ContainsKey(change.Key)))
            return AttributeOutcome.OverLimit;
        _unsent[change.Key] = change;
        return AttributeOutcome.Done;
    }

    /// <summary>In order, up to the first write that fails.</summary>
    /// <returns>False: no quorum has confirmed them all.</returns>
    internal async Routine<bool> Store(IEnumerable<AttributeValue> values)
    {
        foreach (var value in values)
        {
            if (await Write(value, CancellationToken.None) != AttributeOutcome.Done)
                return false;
        }

        return IsOnline;
    }

    /// <summary>Tests the condition after each new status, and four times a second.</summary>
    /// <returns>False: quorum was lost first, or the wait was cancelled.</returns>
    internal async Routine<bool> WaitUntil(Func<bool> condition, CancellationToken cancellation)
    {
        while (!condition())
        {
            if (!IsOnline || cancellation.IsCancellationRequested)
                return false;
            await NextChange();
        }

        return true;
    }

    /// <summary>The order for a start can overtake the status that reports its lease.</summary>
    internal async Routine AwaitQuorum()
    {
        for (var until = clock.Now + TimeSpan.FromSeconds(5); !IsOnline && clock.Now < until;)
            await NextChange();
    }

    private Routine NextChange()
    {
        if (_isPolling)
            return _change;
        _isPolling = true;
        clock.After(PollInterval, () =>
        {
            _isPolling = false;
            Wake();
        });
        return _change;
    }

    private void Wake()
    {
        (var waiting, _change) = (_change, new());
        waiting.Complete();
    }

    /// <summary>The node keeps their order, so a later write of the same attribute wins.</summary>
    private void SendUnsent()
    {
        foreach (var change in _unsent.Values)
            post(new AttributeRequest(++_lastId, change));
        _unsent.Clear();
    }

    private async Routine<AttributeOutcome> Ask(AttributeValue? change, CancellationToken cancellation)
    {
        if (!IsOnline)
            return AttributeOutcome.Unavailable;
        // The node has its own timeout, but it may have ended.
        var (id, until) = (++_lastId, clock.Now + (2 * AttributeRequests.Timeout));
        _answers[id] = null;
        post(new AttributeRequest(id, change));
        await WaitUntil(() => _answers[id] is not null || clock.Now > until, cancellation);
        _answers.Remove(id, out var outcome);
        return outcome ?? AttributeOutcome.Unavailable;
    }
}
