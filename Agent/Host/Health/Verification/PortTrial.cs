using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Health.Checks.Protocols;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Health.Verification;

/// <summary>The repeated test of one port of one other node. Pure.</summary>
/// <param name="isOfStandby">False: it tests the owner.</param>
internal sealed class PortTrial(TargetCheck check, string node, bool isOfStandby)
{
    private static readonly TimeSpan UsualInterval = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan ShortInterval = TimeSpan.FromMilliseconds(DefaultClientChecks.IntervalMs);

    /// <summary>A port that was closed on all nodes must have failed on the owner too, before the standby is blamed.</summary>
    private static readonly TimeSpan Margin = TimeSpan.FromSeconds(10);

    private Instant _testedAt = Instant.Past;
    private Instant _failsSince = Instant.Never;
    private CheckOutcome _last;
    private bool _hasJustRecovered;

    /// <value>Names the port in the state directory.</value>
    public string Key { get; } = $"{check.Group} {node} {check.Port}";

    /// <value>The same, for the memory that this director's firewall has admitted the port of a virtual service.</value>
    public string DirectorKey => Key + " director";

    /// <value>The port has a virtual service.</value>
    public bool IsBalanced { get; init; }

    /// <value>What a pass shows to be open: a director's port, or a standby's that the group's start might have had to open.</value>
    public IEnumerable<string> ProvenOpen
    {
        get
        {
            if (Passes && MayOpenLater)
                yield return Key;
            if (Passes && IsBalanced)
                yield return DirectorKey;
        }
    }

    public bool Passes => _testedAt != Instant.Past && !Fails;

    public bool Fails => _failsSince != Instant.Never;

    /// <value>When the last test began that passed. Null: none has.</value>
    public Instant? PassedAt { get; private set; }

    private bool MayOpenLater => isOfStandby && check.Scope == TargetScope.FirewallOnceOpen;

    private TimeSpan Interval => NoOftenerThanClients(UsualInterval);

    public bool IsDue(Instant now)
    {
        var awaitsRepair = isOfStandby && !Passes && !MayOpenLater;
        var watchesDirector = IsBalanced && !isOfStandby;
        return now >= _testedAt + (awaitsRepair || watchesDirector ? NoOftenerThanClients(ShortInterval) : Interval);
    }

    public void Note(CheckOutcome outcome, Instant began)
    {
        if (!outcome.Counts)
            return;
        var needsListener = check.Scope is TargetScope.Service or TargetScope.Listener;
        var passes = outcome.Ok || (!needsListener && outcome.Failure == TestFailure.Refused);
        _testedAt = began;
        _last = outcome;
        if (passes)
            PassedAt = began;
        _hasJustRecovered = passes && Fails;
        _failsSince = passes ? Instant.Never : Instant.Min(_failsSince, began);
    }

    /// <summary>A pass, or a standby's lasting failure. Null: neither.</summary>
    /// <param name="wasOpen">This port has passed before, also under an earlier agent.</param>
    public PortTest? Result(bool wasOpen)
    {
        var test = new PortTest(check.Group, node, check.Port);

        // A port that opens on all nodes at once may be seen open on the owner first, which must not put the blame on the standby.
        if (Passes)
            return _hasJustRecovered && !isOfStandby ? null
                : test with { CertificateBegins = _last.Certificate?.Begins, CertificateEnds = _last.Certificate?.Ends };
        var hasLasted = Fails && _testedAt - _failsSince >= Interval + Margin;
        if (!isOfStandby || !hasLasted || (MayOpenLater && !wasOpen))
            return null;
        return test with { Failure = _last.Failure, Detail = Sentence.Text(_last.Detail), MayOpenLater = MayOpenLater ? true : null };
    }

    private TimeSpan NoOftenerThanClients(TimeSpan interval) => interval > check.Client.Interval ? interval : check.Client.Interval;
}
