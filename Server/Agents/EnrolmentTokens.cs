using ClusterPortal.Server.Access;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.CutOver;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Agents;

/// <summary>Decides who may create, list and revoke which enrolment tokens.</summary>
public sealed class EnrolmentTokens(EnrollmentTokenStore store, LiveClusters live)
{
    private const int MostMinutes = 24 * 60;
    private const int MostListed = 200;

    public async Task<Answer<CreatedEnrollmentToken>> CreateAsync(Actor actor, EnrolmentTerms terms, CancellationToken cancellationToken)
    {
        var mayCreateCluster = AgentKinds.MayCreateCluster(terms.Kind);
        if (mayCreateCluster ? actor.Rights.Everywhere != Roles.Admin : !actor.Rights.Allows(terms.Cluster, Roles.Admin))
            return Answers.Not<CreatedEnrollmentToken>(Codes.Forbidden, RightsRules.OutsideLimit);
        var head = live.Find(terms.Cluster)?.Head;
        if (head is null && (!mayCreateCluster || terms.Cluster.Length is 0 or > Enrolment.LongestName))
            return Answers.NoCluster<CreatedEnrollmentToken>(terms.Cluster);
        if (Mistakes(terms, head).FirstOrDefault() is { } mistake)
            return Answers.Not<CreatedEnrollmentToken>(Codes.Invalid, mistake.Said!, [mistake]);
        return Answers.Ok(await store.CreateAsync(actor.Name, mayCreateCluster ? Guid.Empty : head!.Id, terms, cancellationToken));
    }

    public Task<IReadOnlyList<EnrollmentTokenInfo>> NewestAsync(Actor actor, CancellationToken cancellationToken)
    {
        return store.NewestAsync(MostListed, actor.Rights.ClustersWith(Roles.Admin), cancellationToken);
    }

    public async Task<Answer<bool>> RevokeAsync(Actor actor, Guid id, CancellationToken cancellationToken)
    {
        return await store.RevokeAsync(actor.Name, id, actor.Rights.ClustersWith(Roles.Admin), cancellationToken)
            ? Answers.Ok(true)
            : Answers.Not<bool>(Codes.NotFound, $"There is no enrolment token {id}. \"clusterportal get enrollment-tokens\" lists them.");
    }

    private static IEnumerable<ValidationProblem> Mistakes(EnrolmentTerms terms, ClusterHead? head)
    {
        if (terms.Kind is not (AgentKinds.Agent or AgentKinds.Probe or AgentKinds.Adopt or AgentKinds.Watch))
            yield return ValidationProblem.Of("/kind", "unknown-kind", $"\"{terms.Kind}\" is not agent, probe, adopt or watch.");
        if (terms.Minutes is < 1 or > MostMinutes)
            yield return ValidationProblem.Of("/minutes", "out-of-range", $"An enrolment token is valid for 1 to {MostMinutes} minutes.");
        if (terms.Machines is < 1 or > TopologyRules.MaxNodes)
            yield return ValidationProblem.Of("/machines", "out-of-range", $"A command serves 1 to {TopologyRules.MaxNodes} machines.");
        if (terms is { Machines: not null } and ({ Node: not null } or { Kind: AgentKinds.Probe }))
        {
            yield return ValidationProblem.Of("/machines", "out-of-range",
                $"A command for one node or a probe takes no number of machines.");
        }

        if (terms is { Kind: AgentKinds.Agent, Node: { } node } && head!.Topology.Nodes.All(n => n.Name != node))
            yield return ValidationProblem.Of("/node", "unknown-node", Enrolment.NoSuchNode(head.Topology, node));
        if (terms.Kind != AgentKinds.Watch)
            yield break;
        foreach (var problem in WatchedTopology.NameProblems(terms.Cluster, terms.Node ?? "node"))
            yield return problem with { Pointer = problem.Pointer == "/name" ? "/cluster" : "/node" };
        if (head is { IsWatched: false })
            yield return ValidationProblem.Of("/cluster", "name-taken", WatchedTopology.NameTaken(head.Name));
    }
}
