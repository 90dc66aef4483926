using ClusterPortal.Agent.Core.Databases;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Attributes;
using ClusterPortal.Agent.Host.Resources.Databases;
using ClusterPortal.Agent.Host.Scheduling;

namespace ClusterPortal.Agent.Host.Resources.Coordinated;

/// <summary>Reads a copy's server on a thread of its own, and carries out what <see cref="CopyTracker"/> makes of that.</summary>
internal sealed class CopyWatch(string clone, CopyAgent agent, CopyTurns turns, CopySurroundings around) : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly CopyTracker _tracker = new(around.Client.Node);
    private readonly Worker _worker = new("watch " + clone);

    /// <summary>Held across writes, so that none of a primary's can follow its demotion. Readers do not take it.</summary>
    private readonly Lock _tracking = new();
    private (string? Primary, ulong Round) _seen;
    private int _generation;
    private volatile bool _isPaused;

    public bool IsPaused => _isPaused;

    /// <value>The copy starts again at once after its stop, so a comparison should wait for it.</value>
    public bool IsRestarting { get; set; }

    public CopyHold Hold { get; } = new(around.Client.Node);

    /// <value>The latest one while the server runs.</value>
    public CopyReading? Reading { get; private set; }

    public CopyPhase Phase => _tracker.Facts.Phase;

    public bool IsLate => _tracker.IsLate;

    public bool IsUnwell => _tracker.IsUnwell;

    public CopyComparison Copies => new(around.Client.Table, clone, StatusTools.NodesOf(around.Topology(), clone));

    public void Begin()
    {
        Resume();
        _worker.Post(Repeat);
    }

    /// <summary>Before anything that changes the server's role.</summary>
    public void Pause() => Enter(isPaused: true);

    public void Resume()
    {
        Enter(isPaused: false);
        _worker.Post(Look);
    }

    /// <summary>After each new table. A failover waits for the next reading.</summary>
    public void Follow()
    {
        (var before, _seen) = (_seen, (Copies.Primary, Copies.Round));
        if (before != _seen)
            _worker.Post(Look);
    }

    public CopyRating Rate(int? score, ulong? round = null, bool? isLate = null) => agent.Server is null ? new(score, [])
        : CopyRatings.Of(Copies, around.Client.Node, Phase, score, round, isLate ?? IsLate);

    /// <returns>False: no quorum has confirmed them all.</returns>
    public bool Store(IEnumerable<AttributeValue> values) => values.All(value =>
        around.Client.Write(value, CancellationToken.None) == AttributeOutcome.Done) && around.Client.IsOnline;

    /// <summary>Before clients and standbys reach a new primary, the record names its history.</summary>
    public bool RecordPromotion()
    {
        using var tracking = _tracking.EnterScope();
        return agent.Server is not { } server || (server.ReadPatiently() is { IsPrimary: true } reading
            ? Store(_tracker.Take(Copies, reading, holdsRole: true, LeaseClock.Now))
            : Copies.Record is null);
    }

    public void Dispose() => _worker.Dispose();

    private void Enter(bool isPaused)
    {
        using var tracking = _tracking.EnterScope();
        (_isPaused, _generation, Reading) = (isPaused, _generation + 1, null);
        _tracker.Enter(PhaseWithoutReading(), Hold.Reading);
        Publish();
    }

    private CopyPhase PhaseWithoutReading() => turns.State switch
    {
        { Role: CopyRole.Primary } => CopyPhase.Primary,
        _ when Hold.NeedsRebuild => CopyPhase.NeedsRebuild,
        { Role: CopyRole.Stopped } when !_isPaused && !IsRestarting => CopyPhase.Stopped,
        _ => CopyPhase.Recovering,
    };

    private void Repeat()
    {
        Look();
        _worker.PostAt(LeaseClock.Now + Interval, Repeat);
    }

    private void Look()
    {
        var (generation, copies, state) = (Volatile.Read(ref _generation), Copies, turns.State);
        if (agent.Server is not { } server || _isPaused || around.Client.Access != AttributeAccess.Current)
            return;
        var runs = state is { Role: not CopyRole.Stopped, Failed: false };
        var reading = runs ? server.Read() : null;
        using var tracking = _tracking.EnterScope();
        // A standby may have followed a promotion that the earlier table does not show.
        if (generation != _generation || state.Role != turns.State.Role || copies.Record?.Floor.History != Copies.Record?.Floor.History)
            return;
        Reading = reading;
        if (server is PostgresServer postgres)
            Hold.Review(postgres.Files, copies, reading);
        if (runs)
            Store(_tracker.Take(copies, reading, holdsRole: state.Role == CopyRole.Primary, LeaseClock.Now));
        else
            _tracker.Enter(PhaseWithoutReading(), Hold.Reading);
        Publish();
    }

    private void Publish() => turns.Change(state => state with { Facts = agent.Server is null ? null : _tracker.Facts.ToText() });
}
