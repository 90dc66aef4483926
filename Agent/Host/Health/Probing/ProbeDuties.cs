using ClusterPortal.Agent.Host.Health.Verification;
using ClusterPortal.Agent.Host.Peers.Portal;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Health.Probing;

/// <summary>What the portal may ask of a probe: its counts, and tests of the VIPs.</summary>
/// <param name="probe">Null: it measures no downtime.</param>
internal sealed class ProbeDuties(AgentIdentity identity, string incarnation, ClientProbe? probe, VipVerifier verifier, TimeProvider time)
    : IStatusSource, IRevisionReceiver, ICommandExecutor
{
    private readonly long _startedAt = time.GetTimestamp();
    private long _sequence;
    private long _revision;

    public AgentHello Hello() => new(AgentVersion.Text, incarnation, 0, "") { ProbeUrl = probe?.Target };

    public void SetTargets(ProbeTargets targets)
    {
        // Targets are not signed as revisions are, so they must never make this machine run a program.
        var topology = targets.Topology;
        if (topology.Groups.SelectMany(group => ClientCheck.Of(topology, group)).Any(one => one.Check.Type == CheckType.Command))
            return;
        verifier.Follow(topology);
        Volatile.Write(ref _revision, targets.Revision);
    }

    public void ApplyRevision(RevisionEnvelope revision)
    {
    }

    public void ApplyKeys(KeyRing keys)
    {
    }

    public Task<CommandResult> ExecuteAsync(AgentCommand command) =>
        Task.FromResult(CommandResult.Refused($"{identity.Node} is a probe; it takes no commands."));

    public NodeReport Report() => new()
    {
        Node = identity.Node,
        Incarnation = incarnation,
        Sequence = ++_sequence,
        At = time.GetUtcNow(),
        AgentVersion = AgentVersion.Text,
        UptimeMs = (long)time.GetElapsedTime(_startedAt).TotalMilliseconds,
        RevisionNumber = Volatile.Read(ref _revision),
        Observations = probe?.AddLoss(verifier.Reports) ?? verifier.Reports,
        Counters = new SortedDictionary<string, long>(StringComparer.Ordinal)
        {
            ["probe-answered"] = probe?.Watch.Answered ?? 0,
            ["probe-lost"] = probe?.Watch.Lost ?? 0,
        },
    };

    public Task WaitForChangeAsync(TimeSpan longest, CancellationToken cancellationToken) => Task.Delay(longest, time, cancellationToken);
}
