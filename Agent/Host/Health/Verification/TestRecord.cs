using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Health.Verification;

/// <summary>The history of one test of one VIP on this node. It has no I/O and no clock.</summary>
/// <param name="key">Differs if anything differs that the result depends on, so that a changed test has never succeeded.</param>
internal sealed class TestRecord(string key, ClientTest test)
{
    /// <summary>One lost packet changes nothing.</summary>
    private const int LeastMisses = 2;

    private readonly LossWindow _loss = new();
    private Sentence? _failure;
    private string? _path;
    private Instant? _aliveAt;
    private Instant _resumedAt = Instant.Past;
    private int _misses;

    public string Key => key;

    public ClientTest Test => test;

    /// <value>Null: the test does not apply, such as ARP across a router.</value>
    public ObservationState? State { get; private set; }

    /// <value>The path over which it last succeeded; null: it never has.</value>
    public string? WorkedOver { get; set; }

    public bool Worked => WorkedOver is not null && (_path is null || _path == WorkedOver);

    public bool OnLink { get; private set; }

    public bool IsLossy => _loss.IsLossy;

    public bool IsMissing => _misses > 0;

    public Sentence? Detail { get; private set; }

    /// <value>When the present run of answers or of misses began.</value>
    public Instant? Since { get; private set; }

    /// <value>When the last successful attempt began; null: it does not answer now.</value>
    public Instant? AnsweredAt => State == ObservationState.Answered ? _aliveAt : null;

    /// <summary>The next result may change its state, so it should not wait for its turn.</summary>
    public bool IsUrgent(Instant now, TimeSpan grace) =>
        State != ObservationState.Failed && _misses > 0 && (_misses < LeastMisses || now - _aliveAt!.Value >= grace);

    /// <summary>This node does not run the test now. It remembers that the test has worked.</summary>
    public void Suspend(ObservationState? state, Sentence? why = null)
    {
        (State, Detail, Since, OnLink, _path, _aliveAt, _misses) = (state, why, null, false, null, null, 0);
        _loss.Clear();
    }

    /// <summary>Before each attempt. What worked through one interface or router says nothing about another.</summary>
    public void Use(ClientPath path, Instant now)
    {
        var name = path.Link.Name + (path.IsRouted ? " routed" : "");
        if (name == _path)
            return;
        Suspend(ObservationState.Pending);
        (_path, _aliveAt, OnLink) = (name, now, !path.IsRouted);
    }

    /// <summary>The time in which nothing was asked does not count as silence.</summary>
    public void Resume(Instant now) => _resumedAt = now;

    /// <summary>Attempts overlap, so one that began before the last success or on another path is ignored.</summary>
    /// <param name="failure">Null: it was answered.</param>
    /// <param name="grace">How long answers may be missing.</param>
    public void Note(Instant began, Instant now, Sentence? failure, TimeSpan grace)
    {
        if (_aliveAt is not { } aliveAt)
            return;
        _loss.Note(began, answered: failure is null);
        if (began < aliveAt)
            return;
        if (failure is null)
        {
            Since = State == ObservationState.Answered ? Since : began;
            (State, Detail, WorkedOver, _aliveAt, _misses) = (ObservationState.Answered, null, _path, began, 0);
        }
        else if (++_misses >= LeastMisses)
        {
            (Since, _failure) = (_misses == LeastMisses ? aliveAt : Since, failure);
            Expire(now, grace);
        }
    }

    /// <summary>Also while attempts hang, so that their timeouts do not delay the alarm.</summary>
    public void Expire(Instant now, TimeSpan grace)
    {
        if (_misses < LeastMisses)
            return;
        if (now - _aliveAt!.Value >= grace && _resumedAt + grace <= now)
        {
            // An outage is reported as such, and is not counted as loss afterwards.
            (State, Detail) = (ObservationState.Failed, _failure);
            if (!IsLossy)
                _loss.Clear();
        }
        else if (!IsLossy)
        {
            State = ObservationState.Pending;
        }
    }
}
