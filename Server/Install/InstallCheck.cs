using ClusterPortal.Server.Agents;
using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.CutOver;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Install;

/// <summary>A dry run of enrolment, which tells node.sh what to do before it changes anything.</summary>
public sealed class InstallCheck(EnrollmentTokenStore tokens, AgentStore agents, Enrolment enrolment)
{
    private const string Enrolled = "enrolled";
    private const int MostAddressesShown = 5;

    /// <summary>
    /// <c>enrolled</c>, <c>adopt</c>, <c>ready CLUSTER-ID</c>, <c>refused WHY</c> or, where the portal chooses the name,
    /// <c>ready CLUSTER-ID NODE</c>.
    /// </summary>
    public async Task<string> AnswerAsync(string secret, Applicant machine, CancellationToken cancellationToken)
    {
        if (await tokens.FindAsync(secret, cancellationToken) is not { } token)
            return Refused(Enrolment.UnknownToken);
        var head = enrolment.ClusterOf(token);
        var enrolled = head is null ? [] : await agents.AllAsync(head.Id, cancellationToken);
        // Even a token that has run out upgrades a machine that is enrolled, because that grants nothing.
        if (enrolled.Any(agent => agent.Id == machine.Agent && HasDoneItsPart(token, agent.Node, machine)))
            return Enrolled;
        if (enrolment.TokenRefusal(token, head) is { } refusal)
            return Refused(refusal);
        return token switch
        {
            { Kind: AgentKinds.Probe } => "refused The token is for a probe. Use it with \"clusterportal-agent enroll --kind probe\".",
            { Kind: AgentKinds.Adopt } => ForAdoption(token, machine),
            { Kind: AgentKinds.Watch } => ForWatching(token, head, machine, enrolled),
            { Machines: null } => ForNamedNode(token, head!, machine, enrolled),
            _ => ForAnyNode(token, head!, machine, enrolled),
        };
    }

    /// <summary>A node that the portal knows may still need its adoption, as after the portal was restored from a backup.</summary>
    private static bool HasDoneItsPart(EnrollmentTokenRow token, string node, Applicant machine) => token switch
    {
        { Kind: AgentKinds.Adopt } => token.UsedFor.Contains(node, StringComparer.Ordinal),
        { Kind: AgentKinds.Agent, Machines: null } => node == machine.Node,
        _ => true,
    };

    private static string ForAdoption(EnrollmentTokenRow token, Applicant machine)
    {
        if (machine.Cluster.Length == 0)
        {
            return Refused($"This machine runs no ClusterPortal cluster, so there is nothing to adopt. "
                + $"Run the command on the cluster's nodes.");
        }

        if (machine.Cluster != token.Adopts)
            return Refused(Adoption.OtherCluster(token, machine.Cluster));
        return Enrolment.NodeRefusal(token, head: null, machine.Member) is { } refusal ? Refused(refusal) : "adopt";
    }

    private static string ForWatching(EnrollmentTokenRow token, ClusterHead? head, Applicant machine, IReadOnlyList<AgentRecord> enrolled)
    {
        if (enrolled.Any(agent => agent.Node == machine.Host))
            return Refused(WatchedTopology.HostNameTaken(machine.Host));
        return Enrolment.NodeRefusal(token, head, machine.Host) is { } refusal
            ? Refused(refusal)
            : $"ready {head?.Id ?? Guid.Empty:D} {machine.Host}";
    }

    private static string ForNamedNode(EnrollmentTokenRow token, ClusterHead head, Applicant machine, IReadOnlyList<AgentRecord> enrolled)
    {
        if (Obstacle(token, head, machine.Node, machine, enrolled) is { } obstacle)
            return obstacle;
        if (!machine.Replaces && machine.ByAddressIn(head.Topology) is [var other] && other != machine.Node)
        {
            return Refused($"This command is for node \"{machine.Node}\", but this machine has the address of \"{other}\". "
                + $"Run it on {machine.Node}.");
        }

        return $"ready {head.Id:D}";
    }

    private static string ForAnyNode(EnrollmentTokenRow token, ClusterHead head, Applicant machine, IReadOnlyList<AgentRecord> enrolled)
    {
        var nodes = machine.RecognisedIn(head.Topology);
        if (nodes.Count == 0)
            return Refused(Stranger(head.Topology, machine));
        if (nodes.Count > 1)
            return Refused($"This machine has the addresses of several nodes: {string.Join(", ", nodes)}. Correct the topology.");
        return Obstacle(token, head, nodes[0], machine, enrolled) ?? $"ready {head.Id:D} {nodes[0]}";
    }

    /// <summary>The refusal; null if the machine may become that node.</summary>
    private static string? Obstacle(
        EnrollmentTokenRow token, ClusterHead head, string node, Applicant machine, IReadOnlyList<AgentRecord> enrolled)
    {
        if (Enrolment.NodeRefusal(token, head, node) is { } refusal)
            return Refused(refusal);
        if (machine.Replaces || enrolled.All(agent => agent.Node != node))
            return null;
        return $"refused Node \"{node}\" is enrolled on another machine. If this machine replaces it, shut that one down first, "
            + "then run the command again with --replace: after the name of its file, or after \"node.sh\" if you paste it.";
    }

    private static Sentence Stranger(ClusterTopology topology, Applicant machine)
    {
        var own = string.Join(", ", machine.Addresses.Take(MostAddressesShown).Select(ip => ip.ToString()).Prepend(machine.Host));
        var declared = topology.Nodes.Select(node => string.Join(' ', node.Addresses.Select(one => one.Address).Prepend(node.Name)));
        return $"This machine ({own}) is no node of cluster \"{topology.Name}\", which has: {string.Join(", ", declared)}. "
            + $"Run the command on one of those, or correct the node's address in the topology.";
    }

    private static string Refused(Sentence why) => $"refused {why}";
}
