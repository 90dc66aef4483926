using System.Collections.Immutable;
using ClusterPortal.Agent.Core.Groups;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Core.Fencing;

/// <summary>Asks for nodes to be cut off, and knows which ones are.</summary>
internal sealed class Fencer(NodeContext node, LocalGroups local)
{
    /// <summary>A device that has not answered by then is asked again.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan FirstPause = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan LongestPause = TimeSpan.FromMinutes(1);

    private readonly SortedDictionary<int, Case> _cases = [];
    private NodeSet _view;
    private NodeSet _asked;

    public Instant NextDeadline { get; private set; } = Instant.Never;

    /// <summary>An operator wants it, whatever the node runs. The best of the others does it.</summary>
    public void Ask(int other)
    {
        if (node.First(_view.Without(other)) == node.Self)
            _asked = _asked.With(other);
    }

    /// <summary>The nodes of the view that must be cut off: one that cannot stop something, or that an operator named.</summary>
    public void Work(NodeSet view)
    {
        NextDeadline = Instant.Never;
        _view = view;
        Learn();
        var stuck = NodeSet.None;
        foreach (var member in view)
        {
            if (member == node.Self ? local.FenceMe : node.Peer(member).Last!.FenceMe)
                stuck = stuck.With(member);
        }

        foreach (var other in _asked)
            Want(other, "operator");
        // The best of those who are well; a coordinator that is stuck itself is fenced by the next.
        if (node.First(view - stuck) != node.Self)
            return;
        foreach (var member in stuck)
            Want(member, "stop-failed");
    }

    /// <summary>Asks now, or again when it is time. What another member has begun is its own to end.</summary>
    public void Want(int other, string reason)
    {
        if (AnotherSees(other))
            return;
        if (!_cases.TryGetValue(other, out var one))
            _cases.Add(other, one = new Case { AgainAt = node.Now + (ShootsFirst(other) ? TimeSpan.Zero : node.Deadtime) });
        NextDeadline = Instant.Min(NextDeadline, Instant.Max(one.AgainAt, node.Now));
        if (one.AgainAt > node.Now)
            return;
        one.AgainAt = node.Now + Patience;
        one.AskedAt = node.Now;
        one.Lives = new IncarnationEvidence(node, other);
        one.Life = LifeOf(other);
        one.DoneAt = Instant.Never;
        node.Changed = true;
        NextDeadline = Instant.Min(NextDeadline, one.AgainAt);
        node.Emit(EventKind.NodeFencing, EventSeverity.Warning, ("target", node.Name(other)), ("reason", reason));
        node.Effects.Add(new FenceNode(node.Name(other), reason));
    }

    /// <summary>Where both halves of a split may fence, who runs more has a head start, then the better node: else both would lose.</summary>
    private bool ShootsFirst(int other)
    {
        if (node.Quorum.Exclusive)
            return true;
        var theirs = node.Peer(other).Last?.Groups.Count(word => word.State is not (GroupState.Stopped or GroupState.Failed)) ?? 0;
        return local.Running > theirs || (local.Running == theirs && node.First(node.Nodes) == node.Self);
    }

    /// <summary>A device or a person says so. A person's word is worth nothing about a node that is heard.</summary>
    public void Fenced(int other)
    {
        if (!_cases.TryGetValue(other, out var one) || one.Lives is null)
        {
            if (other == node.Self || node.Up.Contains(other))
            {
                node.Emit(EventKind.FencingFailed, EventSeverity.Error, ("target", node.Name(other)), ("reason", Sentence.Text($"its heartbeats still arrive")), ("againMs", "0"));
                return;
            }

            _cases[other] = one = new Case { Lives = new IncarnationEvidence(node, other), Life = LifeOf(other) };
        }

        node.Changed = true;
        one.AskedAt = Instant.Never;
        one.DoneAt = node.Now;
        one.Failures = 0;
        // A machine that came back while a slow device was still at it is hit a second time: it gets more and more time to come back once more,
        // else each return would meet the next blow.
        one.Returns = LifeOf(other) == one.Life ? 0 : Math.Min(one.Returns + 1, 8);
        one.AgainAt = node.Now + (TimeSpan.FromMilliseconds(node.Topology.Timing.InitdeadMs) * (1 << one.Returns));
        _asked = _asked.Without(other);
        node.Emit(EventKind.NodeFenced, EventSeverity.Info, ("target", node.Name(other)));
    }

    public void Failed(int other, string error)
    {
        if (!_cases.TryGetValue(other, out var one))
            return;
        var pause = FirstPause * Math.Pow(2, one.Failures);
        pause = pause < LongestPause ? pause : LongestPause;
        one.Failures = Math.Min(one.Failures + 1, 8);
        one.AgainAt = node.Now + pause;
        one.AskedAt = Instant.Never;
        node.Changed = true;
        node.Emit(EventKind.FencingFailed, EventSeverity.Error, ("target", node.Name(other)), ("reason", error), ("againMs", NodeContext.Ms(pause)));
    }

    /// <summary>Those of the nodes outside the view that are cut off and have not come back since.</summary>
    public NodeSet Off(NodeSet outside, NodeSet view)
    {
        var off = NodeSet.None;
        foreach (var other in outside - node.Up)
        {
            if (_cases.TryGetValue(other, out var one) && IsOff(other, one) && one.Lives!.StillValid(view) && IsStillOff(one))
                off = off.With(other);
        }

        return off;
    }

    /// <summary>For whoever coordinates next: the nodes whose last known life this node is ending, or knows to have ended.</summary>
    public ImmutableArray<FenceEntry> Words()
    {
        if (_cases.Count == 0)
            return [];
        var words = new List<FenceEntry>();
        foreach (var (other, one) in _cases)
        {
            if (one.Life == 0 || one.Life != LifeOf(other))
                continue;
            if (one.AskedAt != Instant.Never)
                words.Add(new FenceEntry(other, one.Life, Off: false, node.Now - one.AskedAt));
            else if (IsOff(other, one))
                words.Add(new FenceEntry(other, one.Life, Off: true, node.Now - one.DoneAt));
        }

        return [.. words];
    }

    /// <summary>What others know to be off is off for this node as well, unless it has heard of a later life.</summary>
    private void Learn()
    {
        foreach (var word in Told())
        {
            if (!word.Off)
                continue;
            _asked = _asked.Without(word.Node);
            // What the disk says of a life testifies to its end only if that was known here too: else it may have been heard again.
            var witnesses = node.Peer(word.Node) is { Last: null, Remembered.Fenced: false } ? _view.Without(node.Self) : _view;
            if (word.Node == node.Self || node.Up.Contains(word.Node) || (_cases.TryGetValue(word.Node, out var known) && known.Life == word.Incarnation && known.DoneAt != Instant.Never)
                || !IncarnationEvidence.KnowsAsLast(node, witnesses, word.Node, word.Incarnation))
                continue;
            _cases[word.Node] = new Case
            {
                Lives = new IncarnationEvidence(node, word.Node),
                Life = word.Incarnation,
                DoneAt = node.Now - LeaseMath.OnAnotherClock(word.Since),
                AgainAt = node.Now + TimeSpan.FromMilliseconds(node.Topology.Timing.InitdeadMs),
            };
        }
    }

    private FenceEntry[] Told()
    {
        List<FenceEntry>? told = null;
        foreach (var other in node.Up)
        {
            if (node.Peer(other).Last!.Fenced is { Length: > 0 } words)
                (told ??= []).AddRange(words);
        }

        return told?.ToArray() ?? [];
    }

    private ulong LifeOf(int other) => node.Peer(other).Life;

    /// <summary>Its last known life was cut off.</summary>
    public bool IsOff(int other) => _cases.TryGetValue(other, out var one) && one.Life == LifeOf(other) && IsOff(other, one);

    /// <summary>It was cut off, and has not been heard since.</summary>
    private bool IsOff(int other, Case one) =>
        one.Lives is not null && one.DoneAt <= node.Now && node.Peer(other).ReceivedAt <= one.DoneAt + node.Deadtime;

    /// <summary>
    /// Where one vote is enough a machine may be back and run something, and nobody who would have to support it hears of that. But it waits initdead before.
    /// </summary>
    private bool IsStillOff(Case one) =>
        node.Quorum.Exclusive || LeaseMath.OnAnotherClock(node.Now - one.DoneAt) < TimeSpan.FromMilliseconds(node.Topology.Timing.InitdeadMs);

    /// <summary>
    /// The other side of <see cref="IsStillOff"/>: a node outside that has never supported this life may have fenced the one before, and counts on this node
    /// to start nothing.
    /// </summary>
    public bool MayCountAsOff(NodeSet view)
    {
        if (node.Quorum.Exclusive || node.Now - node.Started >= TimeSpan.FromMilliseconds(node.Topology.Timing.InitdeadMs) || !node.CanBeFenced(node.Self))
            return false;
        foreach (var other in node.Nodes - view)
        {
            if (node.Peer(other).SupportedUntil == Instant.Past)
                return true;
        }

        return false;
    }

    /// <summary>A member is having the node cut off, or had it done so lately that it may not be back yet.</summary>
    private bool AnotherSees(int other)
    {
        var life = node.Peer(other).Last?.Incarnation ?? 0;
        foreach (var word in Told())
        {
            if (word.Node == other && (life == 0 || life == word.Incarnation)
                && word.Since < (word.Off ? TimeSpan.FromMilliseconds(node.Topology.Timing.InitdeadMs) : Patience))
                return true;
        }

        return false;
    }

    private sealed class Case
    {
        /// <summary>Who lived when it was asked for: a machine that is back before the device answers is another one.</summary>
        public IncarnationEvidence? Lives { get; set; }

        /// <summary>Its incarnation then; 0: it had never been heard.</summary>
        public ulong Life { get; set; }

        /// <summary>Never: no device is at it.</summary>
        public Instant AskedAt { get; set; } = Instant.Never;

        /// <summary>Never: not yet.</summary>
        public Instant DoneAt { get; set; } = Instant.Never;

        public int Failures { get; set; }

        /// <summary>Devices in a row that hit a later life than the one that was meant.</summary>
        public int Returns { get; set; }

        public Instant AgainAt { get; set; }
    }
}
