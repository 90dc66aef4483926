using System.Runtime.CompilerServices;
using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using static ClusterPortal.Agent.Core.Groups.GroupPhase;

namespace ClusterPortal.Agent.Core.Groups;

/// <summary>
/// The state machine of one group on this node. Only the transitions below change <see cref="Phase"/>. Each throws on a wrong source
/// phase, which is a bug: callers check the phase before they act on an input.
/// <code>
/// Stopped, Failed              AwaitMigration    AwaitingMigration
/// AwaitingMigration            CancelMigration   Stopped
/// Stopped, Failed              BeginStart        Changing(Start)
/// AwaitingMigration            BeginStart        Changing(Start)
/// Running, Changing(Resume)    BeginHold         LeftRunning, or Running without VIPs and routes
/// LeftRunning                  BeginStart        Changing(Resume)
/// Running                      BeginStart        Changing(Append)
/// Running                      BeginRestart      Changing(Restart)
/// Changing, Running, Blocked   BeginResize       Changing(Resize)
/// Running                      BeginVipEdit      Changing(Resize)
/// Changing                     CompleteStart     Running
/// Changing                     FailStart         Failed
/// Changing, Running, Blocked   BeginStop         Stopping
/// LeftRunning                  BeginStop         Stopping
/// Changing, Stopping           CompleteStop      Stopped, or Failed after a failure
/// Changing, Stopping           FailStop          Blocked
/// Running, Blocked at its end  Block             Blocked
/// Failed                       Reset             Stopped
/// </code>
/// </summary>
internal sealed class LocalGroup(string name)
{
    private uint _hash;
    private uint _spanHash;

    public string Name { get; } = name;

    public GroupPhase Phase { get; private set; } = new Stopped();

    public GroupState State => Phase.State;

    /// <summary>Proven stopped.</summary>
    public bool Idle => State is GroupState.Stopped or GroupState.Failed;

    /// <summary>What it was started with, whatever a later revision declares.</summary>
    public IReadOnlyList<Resource> Resources
    {
        get;
        private set => (field, _hash, OutlivesLease) = (value, GroupHash.Of(value), value.Any(resource => !resource.EndsWithLease));
    } = [];

    /// <summary>
    /// What it reports as held while a <see cref="VipEdit"/> leaves <see cref="Resources"/> with gaps or out of order, because no
    /// coordinator would know their hash. It includes all of them. Null at other times.
    /// </summary>
    public IReadOnlyList<Resource>? Span
    {
        get;
        private set
        {
            field = value;
            _spanHash = value is null ? 0 : GroupHash.Of(value);
        }
    }

    /// <summary>It has a resource that the kernel does not end with the lease.</summary>
    public bool OutlivesLease { get; private set; }

    /// <summary>False for an active-active group, whose copies are its normal state.</summary>
    public bool NeedsLease => !ActiveActive.Covers(Resources);

    /// <summary>Numbers starts and stops, so that the result of an older one is ignored.</summary>
    public uint Attempt { get; private set; }

    /// <summary>When the latest start or stop began.</summary>
    public Instant Since { get; private set; }

    /// <summary>Since when this process has seen the group started.</summary>
    public Instant StartedSince { get; set; } = Instant.Never;

    public EstablishedResources Established => (Phase as Active)?.Established ?? default;

    /// <summary>How many of its resources are to stay: all, unless a revision is taking some off its end.</summary>
    public int KeptCount =>
        Phase is Changing or Blocked { Part: BlockedPart.End } && Change is GroupChange.Resize resize ? resize.To : Resources.Count;

    /// <summary>How many of its first resources keep running through the change, if there is one.</summary>
    public int Untouched => Math.Min(Established.Count, Change?.OpenRestart?.From ?? int.MaxValue);

    /// <summary>The established resources are in service, whatever happens to those after them.</summary>
    public bool Serves => Established.Count > 0 && Change?.OpenRestart is null && Phase is not Blocked { Part: not BlockedPart.End };

    /// <summary>Something runs or starts that a stop has not been tried on, so the end of the lease must stop it.</summary>
    public bool IsLive => Phase is Changing or Running or Blocked { Part: not BlockedPart.Whole };

    /// <summary>Its declaration has changed, and that waits until the group is managed again.</summary>
    public DeferredEdit? DeferredEdit { get; set; }

    public DeferredRestart? DeferredRestart { get; set; }

    /// <summary>It ends with the next start or stop.</summary>
    public GroupHold? Hold { get; set; }

    /// <summary>It has been held since its last start or stop.</summary>
    public bool WasHeld { get; private set; }

    /// <summary>Only its VIPs and routes are starting, so it can be held again. Views change quickly while the links return.</summary>
    public bool ResumesFromHold => WasHeld && Phase is Changing { Change: GroupChange.Resume };

    public bool HasNetwork => Resources.Any(GroupServices.IsNetwork);

    /// <summary>A restart in place that is passed on is due or under way.</summary>
    public bool Restarting => Phase is not Blocked && (DeferredRestart is { PassesOn: true } || Change?.OpenRestart is { PassesOn: true });

    /// <summary>The term and number of the last order obeyed.</summary>
    public (ulong Term, uint Number) Obeyed { get; set; }

    /// <summary>Its latest declaration.</summary>
    public Group? Declared
    {
        get;
        set
        {
            field = value;
            SetProven(ProvenHash);
        }
    }

    /// <summary>Of the resources with which it last served on any node; 0: unknown.</summary>
    public uint ProvenHash { get; private set; }

    /// <summary>The length of its <see cref="ProvenPart"/>; null: the declaration has no such part.</summary>
    public int? ProvenCount { get; private set; }

    public uint EstablishedHash => Established.Count >= Resources.Count ? _hash : GroupHash.Of([.. Resources.Take(Established.Count)]);

    /// <summary>What its conditions add up to for the whole declaration.</summary>
    public Eligibility Conditions { get; set; }

    /// <summary>The host lacks something that a start needs. What only an appended resource needs does not count.</summary>
    public bool IsUnready => Conditions is { State: EligibilityState.Unready, Cause: var cause }
        && !(cause >= ProvenCount && cause < Declared?.Resources.Count);

    /// <summary>A node that can run only the proven part may take the group over, but no failback goes to it.</summary>
    public Eligibility Eligibility => Idle && Conditions.State == EligibilityState.Unready && !IsUnready
        ? new(Conditions.HidesPending ? EligibilityState.Pending : EligibilityState.Settling, Weight)
        : Conditions with { HidesPending = false, HasNoServer = false, LacksLink = false, Weight = Weight };

    private int Weight => Failures.Yield?.Mark is null ? Conditions.Weight : -Eligibility.MostWeight;

    /// <summary>It was left running with other resources than are declared, which only an unmanaged group may be.</summary>
    public bool ResumesUnedited => Phase is LeftRunning && (DeferredEdit is not null || Resources.Count < Declared?.Resources.Count);

    /// <summary>When the host last regained what the group needs, such as a carrier.</summary>
    public Instant? HostReadyAgainAt { get; set; }

    /// <summary>Of an active-active group that a fitter director runs too: when it stops here, if that lasts.</summary>
    public Instant? WithdrawsAt { get; set; }

    /// <summary>The role that the notify hooks were last run for.</summary>
    public NotifyEvent? Notified { get; set; }

    /// <summary>Since then, a start has run the hooks that it waits for.</summary>
    public bool RanAwaitedHooks { get; set; }

    public FailureRecord Failures { get; } = new();

    public LocalProbe Probe { get; } = new();

    public LocalMigration Migration { get; } = new();

    public GroupEntry Report => new(Name, ReportedState, ReportedOrder.Term, ReportedOrder.Number, Failures.Count)
    {
        Hash = Idle ? 0 : ReportedHash,
        Proven = ProvenCount is null && !HasGaps ? 0 : ProvenHash,
        ResumesUnedited = ResumesUnedited,
        Eligibility = ReportedEligibility,
        Migration = Migration.Report,
        Probe = Probe.Report,
        StagesOn = Probe.Staging?.Target,
        Restarting = Restarting,
        LacksLink = Conditions.LacksLink && (IsUnready || Conditions.State != EligibilityState.Unready),
    };

    /// <summary>A coordinator orders the VIPs of a group that is starting without an order.</summary>
    private (ulong Term, uint Number) ReportedOrder => AsksForVips || (Hold is not null && Phase is LeftRunning) ? default : Obeyed;

    private GroupState ReportedState => AsksForVips ? GroupState.Starting : State;

    private uint ReportedHash => Span is null ? _hash : _spanHash;

    private bool HasGaps => !Idle && Span?.Count > Resources.Count;

    /// <summary>Its hash is that of the whole declaration, so no coordinator can tell from it that inserted VIPs need an order.</summary>
    private bool HidesGaps => HasGaps && Phase is Running && DeferredEdit is null && Span?.Count == Declared?.Resources.Count;

    /// <summary>As with an append, the order waits while the host probes a new VIP or lacks something for it.</summary>
    private bool AsksForVips =>
        HidesGaps && Declared is { OnEveryMember: false } && Conditions.State is not (EligibilityState.Pending or EligibilityState.Unready);

    /// <summary>The change that is under way or blocked.</summary>
    private GroupChange? Change => (Phase as Changing)?.Change ?? (Phase as Blocked)?.Interrupted;

    /// <summary>While an append fails, no failback may move the group. A coordinator postpones one for pending conditions.</summary>
    private Eligibility ReportedEligibility =>
        Established.FailedAppend is null || Eligibility.RulesOut ? Eligibility : Eligibility with { State = EligibilityState.Pending };

    /// <summary>It serves, here or on a peer, with the resources that have this hash.</summary>
    public void Prove(uint hash)
    {
        if (hash != ProvenHash)
            SetProven(hash);
    }

    /// <summary>
    /// A change of <see cref="Resource.Exclusive"/> restarts no VIP, but it changes the hash. A coordinator without the earlier revision
    /// would not know the old hash, and would start no other group.
    /// </summary>
    /// <param name="declared">Those that run as they are declared.</param>
    public void TakeExclusivity(IReadOnlyList<Resource> declared)
    {
        if (Resources.Zip(declared).Any(pair => pair.First.Exclusive != pair.Second.Exclusive))
            Resources = [.. Resources.Select((held, i) => i < declared.Count ? held with { Exclusive = declared[i].Exclusive } : held)];
    }

    public ChangeGroup BeginStart(IReadOnlyList<Resource> resources, Instant leaseEnd, Instant now)
    {
        Require(Phase is Stopped or Failed or AwaitingMigration or LeftRunning or Running);
        Span = Phase is Running && Span is not null ? resources : null;
        if (Span is not null)
            resources = [.. Resources, .. resources.ExceptBy(Resources.Select(r => r.Identity), r => r.Identity, StringComparer.Ordinal)];
        GroupChange change = Phase switch
        {
            Running => new GroupChange.Append(Resources.Count, resources, leaseEnd),
            LeftRunning => new GroupChange.Resume(resources, leaseEnd),
            _ => new GroupChange.Start(resources, leaseEnd),
        };
        Failures.BeginStart(Idle);
        Resources = resources;
        return BeginChange(change, Established, now);
    }

    public void BeginHold(GroupHold hold, Instant now)
    {
        Require(Phase is Running || ResumesFromHold);
        if (HasNetwork)
            BeginAttempt(new LeftRunning(), now);
        Hold = hold with { IsOffNetwork = !HasNetwork };
        WasHeld = true;
    }

    /// <summary>It is held, and an order of this term cannot bring its VIPs back.</summary>
    public bool AwaitsViewAfter(ulong term) => Phase is LeftRunning && term <= Hold?.Term;

    public ChangeGroup BeginRestart(string resource, bool passesOn, Instant now)
    {
        Require(Phase is Running);
        var from = Resources.Index().FirstOrDefault(other => other.Item.Name == resource).Index;
        return BeginChange(new GroupChange.Restart(from, passesOn), Established, now);
    }

    /// <param name="count">How many of its resources are to run.</param>
    public ChangeGroup BeginResize(int count, Instant now)
    {
        Require(Phase is Active);
        if (Phase is Blocked)
            Failures.Error = null;
        var resize = new GroupChange.Resize(count, Change?.OpenRestart is { } restart && restart.From < count ? restart : null);
        return BeginChange(resize, count <= Established.Count ? new EstablishedResources(count) : Established, now);
    }

    /// <summary>Puts the resources that stay first, in their declared order, and stops the others.</summary>
    public ChangeGroup BeginVipEdit(VipEdit edit, Instant now)
    {
        Require(Phase is Running);
        List<int> order = [.. edit.Staying.Union(Enumerable.Range(0, Resources.Count))];
        Span ??= Resources;
        Resources = [.. order.Select(position => Resources[position])];
        return BeginChange(new GroupChange.Resize(edit.Staying.Count) { Order = order }, new(edit.Staying.Count), now);
    }

    /// <param name="span">Null: the declaration begins with its resources.</param>
    public void SetSpan(IReadOnlyList<Resource>? span)
    {
        Require(Phase is Running);
        Span = span;
        // A coordinator that has missed the revisions in between gives no new order, and the one in force covers the same resources.
        if (HidesGaps)
            Obeyed = default;
    }

    /// <summary>Only the first one of a change is kept.</summary>
    public void DeferFailure(GroupFailure failure)
    {
        Require(Phase is Changing);
        if (Phase is Changing { FailedMeanwhile: null } changing)
            Phase = changing with { FailedMeanwhile = failure };
    }

    /// <summary>Ends the back-off of an appended resource that has failed, if there is one.</summary>
    public void RetryAppendAt(Instant time)
    {
        if (Phase is Active { Established.FailedAppend: { } append } active)
            Phase = active with { Established = Established with { FailedAppend = append with { RetryAt = time } } };
    }

    /// <summary>The target of a migration reports the group as starting before anything runs here.</summary>
    public void AwaitMigration(IReadOnlyList<Resource> resources, Instant now)
    {
        Require(Idle);
        Failures.BeginStart(idle: true);
        Span = null;
        Resources = resources;
        BeginAttempt(new AwaitingMigration(), now);
    }

    /// <summary>The copy never ran here, so no stop has to be proven.</summary>
    public void CancelMigration()
    {
        Require(Phase is AwaitingMigration);
        Phase = new Stopped();
    }

    /// <param name="running">How many resources run; null: all.</param>
    /// <param name="failure">The appended resource that has not started. It stays held, so that a retry needs no order.</param>
    public void CompleteStart(int? running = null, AppendFailure? failure = null)
    {
        Require(Phase is Changing);
        var established = running ?? KeptCount;
        var held = failure is null ? Math.Min(established, KeptCount) : KeptCount;
        if (held < Resources.Count)
            Resources = [.. Resources.Take(held)];
        Phase = new Running(new EstablishedResources(established, failure));
        Failures.CompleteStart();
    }

    /// <summary>The driver has stopped again what it had started.</summary>
    public void FailStart()
    {
        Require(Phase is Changing);
        (Phase, DeferredEdit) = (new Failed(), null);
    }

    public void BeginStop(StopReason reason, Instant now)
    {
        Require(Phase is Active or LeftRunning);
        (DeferredEdit, DeferredRestart) = (null, null);
        BeginAttempt(new Stopping(reason, Foreign: Phase is Blocked { Foreign: true }), now);
    }

    /// <summary>The driver gets the stop now.</summary>
    public void IssueStop()
    {
        Require(Phase is Stopping);
        Phase = (Stopping)Phase with { Deferred = null };
    }

    public void CompleteStop()
    {
        Require(Phase is Changing or Stopping);
        (Phase, DeferredEdit) = (Failures.Error is null ? new Stopped() : new Failed(), null);
    }

    /// <param name="running">How many resources the stop has left in service; null: it was a stop of the whole group.</param>
    public void FailStop(Sentence? error, int? running = null)
    {
        Require(Phase is Changing or Stopping);
        // A restart in place leaves the VIPs before the failed resource open.
        var part = Serves && running >= Established.Count ? BlockedPart.End
            : Phase is Changing && Resources.Any(resource => resource.EndsWithLease) ? BlockedPart.Within
            : BlockedPart.Whole;
        Phase = new Blocked(part, Change, Established, Foreign: Phase is Stopping { Foreign: true });
        Failures.Error = error;
    }

    /// <summary>For <c>onFail: block</c>: the other resources keep running.</summary>
    public void Block()
    {
        Require(Phase is Running or Blocked { Part: BlockedPart.End });
        Phase = new Blocked(BlockedPart.Within, Interrupted: null, Established);
    }

    public void Reset()
    {
        Require(Phase is Failed);
        Phase = new Stopped();
    }

    /// <summary>An initial phase: an earlier incarnation left the group's services running.</summary>
    public void InitRunning(IReadOnlyList<Resource> resources, Instant now)
    {
        Require(Attempt == 0);
        (Resources, Since) = (resources, now);
        Phase = resources.Any(resource => resource.EndsWithLease) ? new LeftRunning() : new Running(new(resources.Count));
    }

    /// <summary>An initial phase: the agent could not prove the group stopped.</summary>
    public void InitUnknown(IReadOnlyList<Resource> resources, bool foreign, Instant now)
    {
        Require(Attempt == 0);
        (Phase, Resources, Since) = (new Stopping(StopReason.LeftOver, foreign), resources, now);
    }

    /// <summary>An initial phase: that of the previous process, which hands over only groups that are idle or running.</summary>
    public void InitFrom(GroupHandover handover, IReadOnlyList<Resource> resources)
    {
        Require(Attempt == 0 && handover.State is GroupState.Stopped or GroupState.Failed or GroupState.Started);
        Phase = handover.State switch
        {
            GroupState.Started => new Running(new(resources.Count)),
            GroupState.Failed => new Failed(),
            _ => new Stopped(),
        };
        (Attempt, Resources, Conditions) = (handover.Attempt, resources, handover.Eligibility);
        Obeyed = (handover.ObeyedTerm, handover.ObeyedNumber);
        Notified = Phase is Running ? NotifyEvent.Start : null;
        Failures.Restore(handover.FailCount, Failures.Resource, handover.FailedAt);
        Failures.Error = handover.Error is null ? null : Sentence.Verbatim(handover.Error);
    }

    /// <summary>A clone does not fail over, and a disabled group has no service to keep.</summary>
    private void SetProven(uint hash)
    {
        var declared = Declared is { Disabled: false, OnEveryMember: false } ? Declared.Resources : [];
        ProvenHash = declared.Count > 0 ? hash : 0;
        ProvenCount = hash != 0 && GroupHash.Covered(hash, declared) is > 0 and var count && count < declared.Count ? count : null;
    }

    private ChangeGroup BeginChange(GroupChange change, EstablishedResources established, Instant now)
    {
        BeginAttempt(new Changing(change, established) { FailedMeanwhile = (Phase as Changing)?.FailedMeanwhile }, now);
        return new ChangeGroup(Name, Attempt, change);
    }

    private void BeginAttempt(GroupPhase phase, Instant now)
    {
        Phase = phase;
        Attempt++;
        Since = now;
        Hold = null;
        WasHeld &= phase is Changing { Change: GroupChange.Resume };
    }

    private void Require(bool allowed, [CallerMemberName] string transition = "")
    {
        if (!allowed)
            throw new InvalidOperationException($"{transition} is not allowed: {Name} is {Phase.GetType().Name} (attempt {Attempt}).");
    }
}
