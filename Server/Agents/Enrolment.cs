using System.Security.Cryptography;
using ClusterPortal.Server.Access;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Agents;

/// <summary>Makes an identity out of a one-time token: the node's own key, known to the portal from now on.</summary>
public sealed class Enrolment(AgentStore store, LiveClusters live, ClusterLoader loader, Adoption adoption, TimeProvider time)
{
    /// <summary>HOST_NAME_MAX of limits.h.</summary>
    private const int MaxNode = 64;

    private const int MaxEnrollmentMinutes = 24 * 60;

    /// <param name="node">Null: any node of the topology.</param>
    /// <param name="kind">agent, probe, or adopt for a cluster that this portal need not have yet.</param>
    public async Task<Answer<CreatedEnrollmentToken>> CreateTokenAsync(
        Actor actor, string cluster, string? node, string kind, int minutes, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(actor);
        // Adoption creates a cluster, which an admin of some clusters may not do.
        if (kind == AgentKinds.Adopt ? actor.Rights.Everywhere != Roles.Admin : !actor.Rights.Allows(cluster, Roles.Admin))
            return Answers.Not<CreatedEnrollmentToken>(Codes.Forbidden, RightsRules.OutsideLimit);
        var head = live.Find(cluster)?.Head;
        if (head is null && (kind != AgentKinds.Adopt || cluster.Length is 0 or > MaxNode))
            return Answers.NoCluster<CreatedEnrollmentToken>(cluster);
        if (kind is not (AgentKinds.Agent or AgentKinds.Probe or AgentKinds.Adopt))
            return Answers.Invalid<CreatedEnrollmentToken>("/kind", "unknown-kind",
                $"\"{kind}\" is not agent, probe or adopt.");
        if (minutes is < 1 or > MaxEnrollmentMinutes)
            return Answers.Invalid<CreatedEnrollmentToken>("/minutes", "out-of-range",
                $"An enrolment token is valid for 1 to {MaxEnrollmentMinutes} minutes.");
        if (node is not null && kind == AgentKinds.Agent && head!.Topology.Nodes.All(n => n.Name != node))
            return Answers.Invalid<CreatedEnrollmentToken>("/node", "unknown-node",
                $"Cluster \"{head.Name}\" has no node \"{node}\". It has: {string.Join(", ", head.Topology.Nodes.Select(n => n.Name))}.");
        var lifetime = TimeSpan.FromMinutes(minutes);
        var id = kind == AgentKinds.Adopt ? Guid.Empty : head!.Id;
        return Answers.Ok(await store.CreateTokenAsync(actor.Name, id, cluster, node, kind, lifetime, cancellationToken));
    }

    public async Task<Answer<EnrollResponse>> EnrolAsync(EnrollRequest request, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(request);
        if (!IsP256(request.PublicKey))
            return Answers.Not<EnrollResponse>(Codes.Invalid, $"publicKey is not a valid ECDSA P-256 key (SubjectPublicKeyInfo, base64).", [ValidationProblem.Of("/publicKey", "not-a-key", $"An ECDSA P-256 key is needed, as SubjectPublicKeyInfo in base64.")]);
        var token = await store.FindTokenAsync(request.Token ?? "", cancellationToken);
        var head = token is null ? null : live.Find(token.ClusterId)?.Head;
        if (Refusal(token, head, request.Node) is { } refusal)
            return Refused(refusal);
        if (token!.Kind == AgentKinds.Adopt)
            return await adoption.AdoptAsync(token, request, cancellationToken);
        if (request.State is not null)
            return Refused($"This is not an adoption token. Create one: clusterportal create adoption-command.");
        if (await store.EnrolAsync(token, head!.Name, request.Node, request.PublicKey, cancellationToken) is not { } agent)
            return Refused(AgentStore.TokenGone);
        await loader.ReadAgentsAsync(head.Id, cancellationToken); // known at once, and the connection of the agent it replaces ends
        return Answers.Ok(new EnrollResponse(agent.Id, head.Id, head.Name, agent.Node, head.PortalKey, agent.IsProbe ? AgentHub.NoKeys : head.Keys));
    }

    /// <summary>Why this token cannot enrol this node now; null if it can.</summary>
    public Sentence? Refusal(EnrollmentTokenRow? token, string node) =>
        Refusal(token, token is null ? null : live.Find(token.ClusterId)?.Head, node);

    private Sentence? Refusal(EnrollmentTokenRow? token, ClusterHead? head, string node)
    {
        if (token is null || (head is null && token.Kind != AgentKinds.Adopt))
            return (Sentence)$"The enrolment token is unknown. Create a new one: POST /api/v1/enrollment-tokens.";
        if (token.UsedAt is not null)
            return (Sentence)$"The enrolment token was used already; each is valid for one node. Create a new one.";
        if (token.ExpiresAt <= time.GetUtcNow())
            return (Sentence)$"The enrolment token expired at {token.ExpiresAt:u}. Create a new one.";
        if (token.Node is { } only && only != node)
            return (Sentence)$"The enrolment token is for node \"{only}\", not for \"{node}\". The node's name must be as in uname -n.";
        if (token.Kind == AgentKinds.Agent && head!.Topology.Nodes.All(n => n.Name != node))
            return (Sentence)$"Cluster \"{head.Name}\" has no node \"{node}\". It has: {string.Join(", ", head.Topology.Nodes.Select(n => n.Name))}.";
        if (node is not { Length: > 0 and <= MaxNode } || node == PortalEvents.Portal)
            return (Sentence)$"\"{node}\" is not a valid node name.";
        if (token.Kind == AgentKinds.Probe && head!.Topology.Nodes.Any(n => n.Name == node))
            return (Sentence)$"\"{node}\" is a node of cluster \"{head.Name}\". Give the probe a different name.";
        return null;
    }

    private static Answer<EnrollResponse> Refused(Sentence message) => Answers.Not<EnrollResponse>(Codes.Refused, message);

    private static bool IsP256(string? key)
    {
        try
        {
            using var ecdsa = ECDsa.Create();
            ecdsa.ImportSubjectPublicKeyInfo(Convert.FromBase64String(key ?? ""), out _);
            return ecdsa.KeySize == 256;
        }
        catch (Exception e) when (e is FormatException or CryptographicException)
        {
            return false;
        }
    }
}
