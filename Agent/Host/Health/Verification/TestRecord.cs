using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Agent.Host.Health.Verification;

/// <summary>The history of one test of one VIP on this node, and when it is due. It has no I/O and no clock.</summary>
/// <param name="key">Differs if anything differs that the result depends on, so that a changed test has never succeeded.</param>
internal sealed class TestRecord(string key, ClientTest test)
{
    /// <summary>One lost packet is no failure.</summary>
    private const int LeastMisses = 2;

    /// <summary>Stored in place of a path. No interface has such a name.</summary>
    private const string Dismissal = "dismissed by an operator";

    /// <summary>Attempts start only with a round, once a second.</summary>
    private static readonly TimeSpan Rounding = TimeSpan.FromMilliseconds(600);

    private static readonly TimeSpan LongestBackOff = TimeSpan.FromSeconds(30);

    private readonly LossWindow _loss = new();
    private string? _path;
    private Instant _answeredAt, _endedAt = Instant.Past, _wokenAt = Instant.Past;
    private Instant? _missingSince;
    private int _misses;

    public string Key => key;

    public ClientTest Test => test;

    /// <value>Null: the test does not apply, such as ARP across a router.</value>
    public ObservationState? State { get; private set; }

    /// <value>The path over which it last succeeded; null: it never has.</value>
    public string? WorkedOver { get; set; }

    public bool Worked => WorkedOver is not (null or Dismissal) && (_path is null || _path == WorkedOver);

    /// <value>An operator has said that its failure means nothing. The next answer ends that.</value>
    public bool IsDismissed => WorkedOver == Dismissal;

    public bool MayBeBlocked => State == ObservationState.Failed && (Last?.Failure).MayBeFirewall();

    public bool OnLink { get; private set; }

    public bool IsLossy => _loss.IsLossy;

    public bool IsMissing => _misses > 0;

    /// <value>Of the last attempt; null: there was none over this path.</value>
    public TestResult? Last { get; private set; }

    public bool WasAnswered => Last is { Failure: null };

    /// <value>When that attempt began.</value>
    public Instant AskedAt { get; private set; } = Instant.Past;

    /// <value>Something has changed since then, so the result may be out of date.</value>
    public bool IsWoken => _wokenAt > AskedAt;

    public Sentence? Detail { get; private set; }

    /// <value>When the present run of answers or of misses began.</value>
    public Instant? Since { get; private set; }

    /// <value>When the last successful attempt began; null: it does not answer now.</value>
    public Instant? AnsweredAt => State == ObservationState.Answered ? _answeredAt : null;

    /// <value>When the present run of answers or of misses began to differ: from the attempt before it to the end of its first.</value>
    public (Instant? From, Instant To) Change { get; private set; }

    /// <value>It has missed so often that this is no lost packet.</value>
    public bool HasMissed => _misses >= LeastMisses || (IsMissing && test == ClientTest.Check);

    /// <value>When the last attempt ended.</value>
    public Instant EndedAt => _endedAt;

    /// <summary>A miss is confirmed when the grace ends. After that, the pauses grow with the length of the failure.</summary>
    /// <param name="retry">The longest pause while a miss is not confirmed.</param>
    public bool IsDue(Instant now, TimeSpan interval, TimeSpan retry, TimeSpan grace) => IsWoken || now + Rounding >= this switch
    {
        { State: ObservationState.Failed, Since: { } since } =>
            Instant.Max(_endedAt + interval, Instant.Min(_endedAt + ((_endedAt - since) / 4), _endedAt + LongestBackOff)),
        { IsMissing: true, _missingSince: { } since } => Instant.Min(_endedAt + retry, since + grace + Rounding),
        _ => _endedAt + interval,
    };

    public void Wake(Instant now) => _wokenAt = now;

    /// <summary>Another test has had no answer since then, which counts towards the grace if this one misses too.</summary>
    public void Suspect(Instant since) => _missingSince ??= since;

    public void Dismiss() => WorkedOver = Dismissal;

    /// <summary>This node does not run the test now. It remembers that the test has worked.</summary>
    public void Suspend(ObservationState? state, Sentence? why = null)
    {
        (State, Detail, Since, OnLink, Last, _path, _missingSince, _misses) = (state, why, null, false, null, null, null, 0);
        _endedAt = Instant.Past;
        _loss.Clear();
    }

    /// <summary>Before each attempt. What worked through one interface or router says nothing about another.</summary>
    public void Use(ClientPath path)
    {
        var name = path.Link.Name + (path.IsRouted ? " routed" : "");
        if (name == _path)
            return;
        Suspend(ObservationState.Pending);
        (_path, OnLink) = (name, !path.IsRouted);
    }

    /// <param name="grace">How long answers may be missing.</param>
    public void Note(Instant began, Instant now, TestResult result, TimeSpan grace)
    {
        if (_path is null)
            return;
        _loss.Note(answered: result.Failure is null);
        if (Last is null || WasAnswered != (result.Failure is null))
            Change = (Last is null ? null : AskedAt, now);
        (Last, AskedAt, _endedAt) = (result, began, now);
        if (result.Failure is null)
        {
            Since = State == ObservationState.Answered ? Since : began;
            (State, Detail, WorkedOver, _answeredAt, _missingSince, _misses) = (ObservationState.Answered, null, _path, began, null, 0);
            return;
        }

        _missingSince ??= began;

        // TCP has repeated a check's packets already, and a check may not be repeated for seconds.
        _misses++;
        if (HasMissed)
            Doubt(isConfirmed: _misses >= LeastMisses, now, grace);
    }

    /// <summary>An attempt takes much longer than usual. Its timeout delays neither the doubt nor, after a miss, the alarm.</summary>
    public void Overdue(Instant now, TimeSpan grace)
    {
        if (_path is not null)
            Doubt(isConfirmed: IsMissing, now, grace);
    }

    private void Doubt(bool isConfirmed, Instant now, TimeSpan grace)
    {
        if (isConfirmed && now - _missingSince >= grace)
        {
            // An outage is reported as such, and is not counted as loss afterwards.
            (State, Detail, Since) = (ObservationState.Failed, Last?.Detail, _missingSince);
            if (!IsLossy)
                _loss.Clear();
        }
        else if (!IsLossy)
        {
            State = ObservationState.Pending;
        }
    }
}

/// <param name="Failure">Null: it was answered.</param>
/// <param name="Shows">What a check's answer shows.</param>
internal readonly record struct TestResult(TestFailure? Failure, Sentence? Detail = null, ServedEvidence? Shows = null)
{
    /// <value>A firewall has answered with an ICMP error.</value>
    public bool IsRejected { get; init; }

    /// <value>Null: no server has shown a certificate.</value>
    public CertificateLife? Certificate { get; init; }
}
