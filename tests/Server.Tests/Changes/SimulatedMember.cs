using ClusterPortal.Agent.Operations.Rollouts;
using ClusterPortal.Agent.Simulation;
using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Changes;

/// <summary>Hosts the agent's own rollout over simulated nodes. Only the relay and the disk are replaced.</summary>
internal sealed class SimulatedMember(RolloutStart start, Cluster cluster, SimulatedPortal revisions) : MemberHost(start)
{
    private string _stored = StoredJson.Write(RolloutProgress.Initial);
    private RevisionEnvelope? _held;

    protected override RevisionEnvelope Held
    {
        get
        {
            if (_held?.Number != revisions.Revisions.Count)
                _held = Envelope(revisions.Revisions.Count, revisions.Topology);
            return _held;
        }
    }

    /// <summary>Commits the draft, and drives its rollout until the condition holds.</summary>
    public static RolloutProgress RollOut(
        Cluster cluster, SimulatedPortal portal, ClusterTopology draft, TopologyPlan plan, Func<RolloutProgress, bool> until) =>
        portal.Driver.Drive(Commit(cluster, portal, draft, plan, action: null), until, () => cluster.Run(Rollout.LookEvery));

    /// <returns>Makes the rollout, as each process that drives it does.</returns>
    public static Func<Rollout> Commit(
        Cluster cluster, SimulatedPortal portal, ClusterTopology draft, TopologyPlan plan, OperationRequest? action)
    {
        var start = RolloutStart.Of(Envelope(portal.Revisions.Count + 1, draft), portal.Topology, portal.StatusOnNode(), plan, action);
        var member = new SimulatedMember(start, cluster, portal);
        portal.Apply(draft);
        return () => new(new PlainPolicy(start), member, StoredJson.Read<RolloutProgress>(member._stored), portal.Driver.Now);
    }

    public override Task AnnounceUndoAsync(RolloutProgress progress) => Task.CompletedTask;

    public override Task<CommandResult> SendAsync(AgentCommand command) => Task.FromResult(revisions.Driver.Send(command));

    public override Task StoreAsync(RolloutProgress progress) =>
        Task.FromResult(revisions.Driver.Step(() => _stored = StoredJson.Write(progress)));

    protected override IReadOnlyList<NodeReport> Reports(IReadOnlyList<string> nodes) =>
        [.. revisions.Status().Nodes.Where(node => nodes.Contains(node.Name) && cluster[node.Name].Healthy).Select(node => node.Report!)];

    protected override CommandResult Commit(RevisionEnvelope replaced, ClusterTopology topology) =>
        revisions.Driver.Step(() => revisions.Apply(topology));

    private static RevisionEnvelope Envelope(long number, ClusterTopology topology) => new()
    {
        ClusterId = Guid.Empty,
        Number = number,
        Hash = $"{number}",
        PreviousHash = $"{number - 1}",
        Document = CanonicalJson.Write(topology),
        Signature = "",
    };
}
