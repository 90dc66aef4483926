using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Operations.Rollouts;
using ClusterPortal.Agent.Simulation;
using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Changes;

/// <summary>Drives the agent's own rollout over simulated nodes. Only the relay and the disk are replaced.</summary>
internal sealed class SimulatedMember(Cluster cluster, SimulatedPortal revisions) : IRolloutMember
{
    private static readonly TimeSpan Longest = TimeSpan.FromMinutes(20);

    private string _stored = StoredJson.Write(RolloutProgress.Initial);
    private RevisionEnvelope? _held;

    /// <value>Called before and after each commit, command and write. An <see cref="OperationCanceledException"/> is a crash.</value>
    public Action AtStep { get; set; } = () => { };

    public RevisionEnvelope Held
    {
        get
        {
            if (_held?.Number != revisions.Revisions.Count)
                _held = Envelope(revisions.Revisions.Count, revisions.Topology);
            return _held;
        }
    }

    /// <summary>Commits the draft, and drives its rollout until the condition holds.</summary>
    public RolloutProgress RollOut(ClusterTopology draft, ClusterStatus before, TopologyPlan plan, Func<RolloutProgress, bool> until)
    {
        var start = RolloutStart.Of(Envelope(Held.Number + 1, draft), revisions.Topology, before, plan);
        revisions.Apply(draft);
        while (true)
        {
            try
            {
                return Drive(new MemberRollout(start, StoredJson.Read<RolloutProgress>(_stored), this), until);
            }
            catch (OperationCanceledException)
            {
                cluster.Run(TimeSpan.FromSeconds(3));
            }
        }
    }

    public IReadOnlyList<NodeReport> Reports(IReadOnlyList<string> nodes) =>
        [.. revisions.Status().Nodes.Where(node => nodes.Contains(node.Name) && cluster[node.Name].Healthy).Select(node => node.Report!)];

    public CommandResult Commit(RevisionEnvelope replaced, ClusterTopology topology) => Step(() => revisions.Apply(topology));

    public CommandResult Send(AgentCommand command) =>
        Step(() => cluster.Machines.First(machine => machine.Healthy).Agent!.Enqueue(new MoveRequested(command.Group!, command.Target)));

    public void Store(RolloutProgress progress) => Step(() => _stored = StoredJson.Write(progress));

    private static RevisionEnvelope Envelope(long number, ClusterTopology topology) => new()
    {
        ClusterId = Guid.Empty,
        Number = number,
        Hash = $"{number}",
        PreviousHash = $"{number - 1}",
        Document = CanonicalJson.Write(topology),
        Signature = "",
    };

    private RolloutProgress Drive(MemberRollout rollout, Func<RolloutProgress, bool> until)
    {
        var began = cluster.Elapsed;
        while (!until(rollout.Progress))
        {
            if (cluster.Elapsed - began > Longest)
                throw new InvariantException($"the rollout stays at {rollout.Progress.Phase}");
            var hasRevision = rollout.Progress.Phase != RolloutPhase.Committing;
            rollout.Advance(cluster.Elapsed - began);
            if (hasRevision)
                cluster.Run(Rollout.LookEvery);
        }

        return rollout.Progress;
    }

    private CommandResult Step(Action effect)
    {
        AtStep();
        effect();
        AtStep();
        return new CommandResult(Ok: true);
    }
}
