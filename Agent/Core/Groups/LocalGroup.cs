using System.Runtime.CompilerServices;
using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Groups;

/// <summary>
/// The state machine of one group on this node. Only the transitions below change <see cref="State"/>. Each throws on a wrong source
/// state, which is a bug: callers check the state before they act on an input.
/// <code>
/// Stopped, Failed              BeginStart, AwaitMigration    Starting
/// Starting                     BeginStart                    Starting   (left running, or its migrated copy has arrived)
/// Started                      BeginStart, BeginRestart      Starting   (appended resources; a restart in place)
/// Starting, Started, Blocked   BeginResize                   Starting   (its last resources stop, or are tried again)
/// Starting                     CompleteStart                 Started
/// Starting                     FailStart                     Failed
/// Starting                     CancelMigration               Stopped
/// Starting, Started, Blocked   BeginStop                     Stopping
/// Starting, Stopping           CompleteStop                  Stopped, or Failed after a failure
/// Starting, Stopping           FailStop                      Blocked
/// Started                      Block                         Blocked
/// Failed                       Reset                         Stopped
/// </code>
/// </summary>
internal sealed class LocalGroup(string name)
{
    private uint _hash;

    public string Name { get; } = name;

    public GroupState State { get; private set; } = GroupState.Stopped;

    /// <summary>Proven stopped.</summary>
    public bool Idle => State is GroupState.Stopped or GroupState.Failed;

    /// <summary>What it was started with, whatever a later revision declares.</summary>
    public IReadOnlyList<Resource> Resources
    {
        get;
        private set => (field, _hash, OutlivesLease) = (value, GroupHash.Of(value), value.Any(resource => !resource.EndsWithLease));
    } = [];

    /// <summary>It has a resource that the kernel does not end with the lease.</summary>
    public bool OutlivesLease { get; private set; }

    /// <summary>False for an active-active group, whose copies are its normal state.</summary>
    public bool NeedsLease => !ActiveActive.Covers(Resources);

    /// <summary>Numbers starts and stops, so that the result of an older one is ignored.</summary>
    public uint Attempt { get; private set; }

    /// <summary>When the latest start or stop began.</summary>
    public Instant Since { get; private set; }

    /// <summary>Stopping, but the stop is not carried out until the groups that need this one have stopped.</summary>
    public StopReason? DeferredStop { get; private set; }

    /// <summary>Blocked with resources that still run, so the end of the lease must stop it.</summary>
    public bool StillRuns { get; private set; }

    /// <summary>Starting, with services that an earlier incarnation left running. Its addresses wait for an order.</summary>
    public bool LeftRunning { get; private set; }

    /// <summary>Found in an unknown state, and not started by an agent since the boot. After fencing, the same would be found.</summary>
    public bool Foreign { get; private set; }

    /// <summary>While a revision takes resources off its end: those that stay.</summary>
    public IReadOnlyList<Resource>? Kept { get; private set; }

    /// <summary>
    /// How many of its first resources have completed a start and are to stay. The others are being appended or removed, or have failed
    /// to start; they count as held all the same.
    /// </summary>
    public int Established { get; private set; }

    /// <summary>While a restart in place is under way, or blocked: the position of its first resource.</summary>
    public int? RestartsFrom { get; private set; }

    /// <summary>Blocked by the stop of a resource beyond the established ones, which keep running.</summary>
    public bool BlockedAtEnd { get; private set; }

    /// <summary>The established resources are in service, whatever happens to those after them.</summary>
    public bool Serves => Established > 0 && RestartsFrom is null && (State != GroupState.Blocked || BlockedAtEnd);

    /// <summary>The appended resource that does not start. It is no failure of the group, which would stop what serves.</summary>
    public AppendFailure? FailedAppend { get; set; }

    /// <summary>An established resource has failed during a start. That is reported only once, so it waits for the result.</summary>
    public GroupFailure? FailedMeanwhile { get; set; }

    /// <summary>Its declaration has changed, and that waits until the group is managed again.</summary>
    public DeferredEdit? DeferredEdit { get; set; }

    /// <summary>Its latest restart in place also restarts other groups.</summary>
    public bool PassesOnRestart { get; set; }

    /// <summary>A restart in place that is passed on is due or under way.</summary>
    public bool Restarting => PassesOnRestart && State != GroupState.Blocked && (DeferredRestart is not null || RestartsFrom is not null);

    /// <summary>
    /// A restart from this resource on waits for the other candidates to answer this probe round or, without one, for dependents to stop.
    /// </summary>
    public (string Resource, uint? Round, Instant Until)? DeferredRestart { get; set; }

    /// <summary>The term and number of the last order obeyed.</summary>
    public (ulong Term, uint Number) Obeyed { get; set; }

    /// <summary>Its latest declaration.</summary>
    public Group? Declared { get; set; }

    public Eligibility Eligibility { get; set; }

    /// <summary>When the host last regained what the group needs, such as a carrier.</summary>
    public Instant? HostReadyAgainAt { get; set; }

    /// <summary>Of an active-active group that a fitter director runs too: when it stops here, if that lasts.</summary>
    public Instant? WithdrawsAt { get; set; }

    /// <summary>The role that the notify hooks were last run for.</summary>
    public NotifyEvent? Notified { get; set; }

    public FailureRecord Failures { get; } = new();

    public LocalProbe Probe { get; } = new();

    public LocalMigration Migration { get; } = new();

    public GroupEntry Report => new(Name, State, Obeyed.Term, Obeyed.Number, ReportedFailures)
    {
        Hash = Idle ? 0 : _hash,
        Eligibility = ReportedEligibility,
        Migration = Migration.Report,
        Probe = Probe.Report,
        Restarting = Restarting,
    };

    /// <summary>A coordinator of 0.1.0 does not read conditions, but it avoids a node that has failed.</summary>
    private int ReportedFailures => Eligibility.State == EligibilityState.Faulted || (Eligibility.RulesOut && Idle)
        ? Math.Max(Failures.Count, Failures.Threshold)
        : Failures.Count;

    /// <summary>
    /// A failback would start the whole group, with the resource that fails. Every coordinator that appends postpones it while the
    /// owner's conditions are pending.
    /// </summary>
    private Eligibility ReportedEligibility =>
        FailedAppend is null || Eligibility.RulesOut ? Eligibility : Eligibility with { State = EligibilityState.Pending };

    public void BeginStart(IReadOnlyList<Resource> resources, Instant now)
    {
        Require(State is not (GroupState.Stopping or GroupState.Blocked));
        Failures.BeginStart(Idle);
        (Resources, LeftRunning, Foreign) = (resources, false, false);
        BeginAttempt(GroupState.Starting, now);
    }

    public void BeginRestart(string resource, Instant now)
    {
        Require(State == GroupState.Started);
        RestartsFrom = Resources.Index().FirstOrDefault(other => other.Item.Name == resource).Index;
        BeginAttempt(GroupState.Starting, now);
    }

    /// <param name="count">How many of its resources are to run.</param>
    public void BeginResize(int count, Instant now)
    {
        Require(State is GroupState.Starting or GroupState.Started or GroupState.Blocked);
        if (State == GroupState.Blocked)
            Failures.Error = null;
        if (count <= Established)
            (Established, FailedAppend) = (count, null);
        if (count <= RestartsFrom)
            RestartsFrom = null;
        (Kept, StillRuns, BlockedAtEnd) = ([.. Resources.Take(count)], false, false);
        BeginAttempt(GroupState.Starting, now);
    }

    /// <summary>The target of a migration reports the group as starting before anything runs here.</summary>
    public void AwaitMigration(IReadOnlyList<Resource> resources, Instant now)
    {
        Require(Idle);
        Failures.BeginStart(idle: true);
        Resources = resources;
        BeginAttempt(GroupState.Starting, now);
    }

    /// <summary>The copy never ran here, so no stop has to be proven.</summary>
    public void CancelMigration()
    {
        Require(State == GroupState.Starting);
        State = GroupState.Stopped;
    }

    /// <param name="running">How many resources run; null: all.</param>
    /// <param name="failure">The appended resource that has not started. It stays held, so that a retry needs no order.</param>
    public void CompleteStart(int? running = null, AppendFailure? failure = null)
    {
        Require(State == GroupState.Starting);
        var held = Kept ?? Resources;
        Established = running ?? held.Count;
        Resources = failure is null && Established < held.Count ? [.. held.Take(Established)] : held;
        (State, Kept, RestartsFrom, FailedAppend) = (GroupState.Started, null, null, failure);
        Failures.CompleteStart();
    }

    /// <summary>The driver has stopped again what it had started.</summary>
    public void FailStart()
    {
        Require(State == GroupState.Starting);
        State = GroupState.Failed;
        EndRun();
    }

    public void BeginStop(StopReason reason, Instant now)
    {
        Require(State is GroupState.Starting or GroupState.Started or GroupState.Blocked);
        (DeferredStop, StillRuns, LeftRunning, DeferredRestart) = (reason, false, false, null);
        EndRun();
        BeginAttempt(GroupState.Stopping, now);
    }

    /// <summary>The driver gets the stop now.</summary>
    public void IssueStop() => DeferredStop = null;

    public void CompleteStop()
    {
        Require(State is GroupState.Starting or GroupState.Stopping);
        State = Failures.Error is null ? GroupState.Stopped : GroupState.Failed;
        EndRun();
    }

    /// <param name="running">How many resources the stop has left in service; null: it was a stop of the whole group.</param>
    public void FailStop(Sentence? error, int? running = null)
    {
        Require(State is GroupState.Starting or GroupState.Stopping);
        BlockedAtEnd = Serves && running >= Established;
        // A restart in place leaves the VIPs before the failed resource open.
        StillRuns = BlockedAtEnd || (State == GroupState.Starting && Resources.Any(resource => resource.EndsWithLease));
        (State, Kept, Failures.Error) = (GroupState.Blocked, BlockedAtEnd ? Kept : null, error);
    }

    /// <summary>For <c>onFail: block</c>: the other resources keep running.</summary>
    public void Block()
    {
        Require(State == GroupState.Started || BlockedAtEnd);
        (State, StillRuns, BlockedAtEnd, Kept) = (GroupState.Blocked, true, false, null);
    }

    public void Reset()
    {
        Require(State == GroupState.Failed);
        State = GroupState.Stopped;
    }

    /// <summary>An initial state: an earlier incarnation left the group's services running.</summary>
    public void InitRunning(IReadOnlyList<Resource> resources, Instant now)
    {
        Require(Attempt == 0);
        (Resources, Since, LeftRunning) = (resources, now, resources.Any(resource => resource.EndsWithLease));
        (State, Established) = LeftRunning ? (GroupState.Starting, 0) : (GroupState.Started, resources.Count);
    }

    /// <summary>An initial state: the agent could not prove the group stopped.</summary>
    public void InitUnknown(IReadOnlyList<Resource> resources, bool foreign, Instant now)
    {
        Require(Attempt == 0);
        (State, Resources, Since, Foreign, DeferredStop) = (GroupState.Stopping, resources, now, foreign, StopReason.LeftOver);
    }

    /// <summary>An initial state: that of the previous process, in a planned restart.</summary>
    public void InitFrom(GroupHandover handover, IReadOnlyList<Resource> resources)
    {
        Require(Attempt == 0);
        (State, Attempt, Resources, Eligibility) = (handover.State, handover.Attempt, resources, handover.Eligibility);
        Obeyed = (handover.ObeyedTerm, handover.ObeyedNumber);
        Established = State == GroupState.Started ? resources.Count : 0;
        Notified = State == GroupState.Started ? NotifyEvent.Start : null;
        Failures.Restore(handover.FailCount, Failures.Resource, handover.FailedAt);
        Failures.Error = handover.Error is null ? null : Sentence.Verbatim(handover.Error);
    }

    private void EndRun()
    {
        (Kept, Established, RestartsFrom, BlockedAtEnd) = (null, 0, null, false);
        (FailedAppend, FailedMeanwhile, DeferredEdit) = (null, null, null);
    }

    private void BeginAttempt(GroupState state, Instant now) => (State, Attempt, Since) = (state, Attempt + 1, now);

    private void Require(bool allowed, [CallerMemberName] string transition = "")
    {
        if (!allowed)
            throw new InvalidOperationException($"Group {Name} is {State} (attempt {Attempt}), which does not allow {transition}.");
    }
}
