using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Groups;

/// <summary>One group as this node runs it.</summary>
internal sealed class LocalGroup(string name)
{
    public string Name { get; } = name;

    public GroupState State { get; set; } = GroupState.Stopped;

    /// <summary>What it was started with, whatever a later revision says.</summary>
    public IReadOnlyList<Resource> Resources
    {
        get;
        set => (field, _holds, OutlivesLease) = (value, GroupHash.Of(value), value.Any(resource => !resource.EndsWithLease));
    } = [];

    /// <summary>What others must know of it.</summary>
    public GroupEntry Word => new(Name, State, Obeyed.Term, Obeyed.Number, ReportedFailures)
    {
        Hash = Idle ? 0 : _holds,
        Eligibility = Eligibility,
        Migration = Migration,
        Probe = Probe.Word,
    };

    /// <summary>A coordinator of the first release does not read conditions, but it avoids a node that has failed.</summary>
    private int ReportedFailures =>
        Eligibility.State == EligibilityState.Faulted || (Eligibility.RulesOut && Idle) ? Math.Max(FailCount, Threshold) : FailCount;

    public Eligibility Eligibility { get; set; }

    /// <summary>The declared migration threshold.</summary>
    public int Threshold { get; set; } = 1;

    /// <summary>Retries in a row that led to this start. They count again if it fails soon, so that the back-off grows.</summary>
    public int Retries { get; set; }

    /// <summary>The role that the notify hooks were last run for.</summary>
    public NotifyEvent? Notified { get; set; }

    private uint _holds;

    /// <summary>Numbers starts and stops, so that the answer to an older one is not taken for the newest.</summary>
    public uint Attempt { get; set; }

    /// <summary>The last order obeyed: its view's term and its number.</summary>
    public (ulong Term, uint Number) Obeyed { get; set; }

    public int FailCount { get; set; }

    public Instant FailedAt { get; set; } = Instant.Past;

    /// <summary>The one that failed last; null: not known, because an earlier process counted the failure.</summary>
    public string? FailedResource { get; set; }

    /// <summary>By the revision held.</summary>
    public Group? Declared { get; set; }

    public string? Error { get; set; }

    /// <summary>When the start or stop under way began.</summary>
    public Instant Since { get; set; }

    /// <summary>Why it is being stopped, while groups that need it have to stop first; then null.</summary>
    public string? StopHeldBack { get; set; }

    /// <summary>Blocked by the failure of one resource (onFail: block): the others still run.</summary>
    public bool StillRuns { get; set; }

    /// <summary>Starting, and nothing is done for it yet: an earlier life of the agent left its services running, and its addresses wait for an order.</summary>
    public bool LeftRunning { get; set; }

    /// <summary>
    /// Found in an unknown state, and not started by an agent since the boot. Fencing would not help: the next boot would find the same.
    /// </summary>
    public bool Foreign { get; set; }

    /// <summary>While its last resources are being stopped for a revision: those that stay.</summary>
    public IReadOnlyList<Resource>? Kept { get; set; }

    /// <summary>Only fencing this node ends what it runs.</summary>
    public bool FenceMe { get; set; }

    public LocalProbe Probe { get; } = new();

    /// <summary>A restart from this resource on waits for the other candidates to answer this probe round.</summary>
    public (string Resource, uint Round, Instant Until)? HeldRestart { get; set; }

    public MigrationEntry Migration { get; set; }

    /// <summary>The other node of <see cref="Migration"/>.</summary>
    public int MigrationPeer { get; set; }

    /// <summary>The latest step of <see cref="Migration"/>; on the target, the one that it waits to take.</summary>
    public MigrateGroup? MigrationOrder { get; set; }

    public Instant MigratesSince { get; set; }

    public bool Idle => State is GroupState.Stopped or GroupState.Failed;

    /// <summary>Something of it is not ended by the kernel with the lease.</summary>
    public bool OutlivesLease { get; private set; }
}
