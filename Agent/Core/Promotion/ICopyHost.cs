using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Routines;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Promotion;

/// <summary>What a <see cref="CopyMachine"/> needs from its driver. Routines complete on the machine's thread.</summary>
public interface ICopyHost
{
    /// <value>As it runs here, which counts for more than a newer revision. Its timeouts are those in force.</value>
    OcfResource Clone { get; }

    /// <value>As the topology shows it, without the OCF agent's advice.</value>
    TimeSpan DeclaredStopTimeout { get; }

    /// <value>Those that may run a copy.</value>
    IReadOnlyList<string> Nodes { get; }

    /// <value>Zero: the OCF agent gets no notifications.</value>
    TimeSpan NotifyTimeout { get; }

    /// <value>As the newest revision declares it.</value>
    bool? CommitAlone { get; }

    TimeSpan Deadtime { get; }

    /// <value>This node has a fence device.</value>
    bool CanBeFenced { get; }

    /// <value>False: the clone's group is unmanaged.</value>
    bool IsManaged { get; }

    /// <value>Null: the cluster has only the OCF agent's exit codes and scores.</value>
    IDatabase? Database { get; }

    /// <summary>What the agent's previous process in this boot knew. Null: only a probe can tell.</summary>
    CopyRecord? LoadRecord();

    /// <param name="record">Null: the copy is stopped, has failed or is changing its role.</param>
    void SaveRecord(CopyRecord? record);

    /// <param name="cancellation">Kills the OCF agent.</param>
    Routine<AgentResult> Run(AgentCall call, CancellationToken cancellation);

    /// <summary>Why the replica record of a DRBD disk forbids a promotion; null: it does not.</summary>
    Routine<Sentence?> VerifyReplica();

    /// <summary>Tells the node of a changed rating or hold before it returns, and so ahead of the result that it explains.</summary>
    void Changed();
}

/// <summary>
/// The role of a healthy copy. The agent's next process must know it before it has quorum, and the monitor of a coordinated primary does
/// not finish without one.
/// </summary>
/// <param name="Since">The <see cref="AttributeMember.Since"/> under which the OCF agent last set up its transient attributes.</param>
public sealed record CopyRecord(CopyRole Role, ulong Since);

/// <summary>One run of an OCF agent.</summary>
/// <param name="Step">For an action or a notification.</param>
public sealed record AgentCall(string Verb, TimeSpan Longest, CloneStep? Step = null)
{
    /// <value>Of a monitor; zero for a probe.</value>
    public TimeSpan Interval { get; init; }

    /// <value>For a recurring monitor.</value>
    public CopyRole? Role { get; init; }

    /// <value>Asked from any thread: whether a recovery that makes progress may outlast <see cref="Longest"/>. Null: never.</value>
    public Func<bool>? MayOverrun { get; init; }

    public static string VerbOf(CopyAction action) => action.ToString().ToLowerInvariant();

    /// <summary>It belongs to a demotion or stop on that node, which must finish without quorum too.</summary>
    public bool IsLeaving(string node) => Step is { Action: CopyAction.Demote or CopyAction.Stop } && Step.Has(node, CopyMarks.Acts);
}

/// <param name="ExitCode">Null: it did not end by itself.</param>
/// <param name="Word">What that end means for a monitor.</param>
public sealed record AgentResult(int? ExitCode, ResourceWord Word)
{
    public bool Ok => ExitCode == 0;

    /// <inheritdoc cref="ActionResult.Survivors"/>
    public IReadOnlyList<string> Survivors { get; init; } = [];

    public static AgentResult Unfinished(Sentence why) => new(ExitCode: null, ResourceWord.Unknown(why));
}
