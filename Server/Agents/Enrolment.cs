using System.Security.Cryptography;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.CutOver;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Agents;

/// <summary>Makes an identity out of an enrolment token: the node's own key, known to the portal from now on.</summary>
public sealed class Enrolment(
    AgentStore store, EnrollmentTokenStore tokens, RevisionStore revisions, LiveClusters live, ClusterLoader loader, Adoption adoption,
    TimeProvider time)
{
    /// <summary>HOST_NAME_MAX of limits.h.</summary>
    internal const int LongestName = 64;

    public async Task<Answer<EnrollResponse>> EnrolAsync(EnrollRequest request, CancellationToken cancellationToken)
    {
        if (!IsP256(request.PublicKey))
            return Answers.Not<EnrollResponse>(Codes.Invalid, $"publicKey is not a valid ECDSA P-256 key (SubjectPublicKeyInfo, base64).", [ValidationProblem.Of("/publicKey", "not-a-key", $"An ECDSA P-256 key is needed, as SubjectPublicKeyInfo in base64.")]);
        if (await tokens.FindAsync(request.Token ?? "", cancellationToken) is not { } token)
            return Refused(UnknownToken);
        var head = ClusterOf(token);
        if ((TokenRefusal(token, head) ?? NodeRefusal(token, head, request.Node)) is { } refusal)
            return Refused(refusal);
        if (token.Kind == AgentKinds.Adopt)
            return await adoption.AdoptAsync(token, request, cancellationToken);
        if (request.State is not null)
            return Refused($"This is not an adoption token. Create one: clusterportal create adoption-command.");
        if (token.Kind == AgentKinds.Watch)
            return await AddWatcherAsync(token, request, cancellationToken);
        if (await store.EnrolAsync(token, head!.Name, request.Node, request.PublicKey, cancellationToken) is not { } agent)
            return Refused(EnrollmentTokenStore.Gone);
        await loader.ReadAgentsAsync(head.Id, cancellationToken); // known at once, and the connection of the agent it replaces ends
        return Answers.Ok(Response(agent, head));
    }

    internal static Sentence UnknownToken => $"The enrolment token is unknown. Create a new one: POST /api/v1/enrollment-tokens.";

    internal static Sentence NoSuchNode(ClusterTopology topology, string node) =>
        $"Cluster \"{topology.Name}\" has no node \"{node}\". It has: {string.Join(", ", topology.Nodes.Select(n => n.Name))}.";

    /// <summary>Null if it was deleted, or if the token is still to create it.</summary>
    internal ClusterHead? ClusterOf(EnrollmentTokenRow token) =>
        (token.Adopts is { } name ? live.Find(name) : live.Find(token.ClusterId))?.Head;

    /// <summary>Why no machine can use this token now; null if one can.</summary>
    internal Sentence? TokenRefusal(EnrollmentTokenRow token, ClusterHead? head)
    {
        if (head is null && !AgentKinds.MayCreateCluster(token.Kind))
            return UnknownToken;
        if (token.RevokedAt is not null)
            return $"The enrolment token was revoked at {token.RevokedAt:u}. Create a new one.";
        if (token is { Machines: null, UsedAt: not null })
            return $"The enrolment token was used already; each is valid for one node. Create a new one.";
        if (token.UsedFor.Count >= token.Machines)
            return $"This command has enrolled all its machines: {string.Join(", ", token.UsedFor)}. Create a new one.";
        if (token.ExpiresAt <= time.GetUtcNow())
            return $"The enrolment token expired at {token.ExpiresAt:u}. Create a new one.";
        if (token.Kind == AgentKinds.Watch && head is { IsWatched: false })
            return WatchedTopology.NameTaken(head.Name);
        return null;
    }

    /// <summary>Why a good token cannot enrol this node; null if it can.</summary>
    internal static Sentence? NodeRefusal(EnrollmentTokenRow token, ClusterHead? head, string node)
    {
        if (token.Node is { } only && only != node)
            return $"The enrolment token is for node \"{only}\", not for \"{node}\". The node's name must be as in uname -n.";
        if (token.Kind == AgentKinds.Agent && head!.Topology.Nodes.All(n => n.Name != node))
            return NoSuchNode(head.Topology, node);
        if (!IsNodeName(token, node))
            return $"\"{node}\" is not a valid node name.";
        if (token.Kind == AgentKinds.Probe && head!.Topology.Nodes.Any(n => n.Name == node))
            return $"\"{node}\" is a node of cluster \"{head.Name}\". Give the probe a different name.";
        if (token.UsedFor.Contains(node, StringComparer.Ordinal))
            return $"This command has enrolled a machine as \"{node}\" already. To replace that machine, create a new one.";
        return null;
    }

    /// <summary>The name of a machine that adds itself goes into the topology.</summary>
    private static bool IsNodeName(EnrollmentTokenRow token, string node) =>
        node is { Length: > 0 and <= LongestName } and not PortalEvents.Portal
        && (token.Kind != AgentKinds.Watch || !WatchedTopology.NameProblems(token.Adopts!, node).Any());

    private static EnrollResponse Response(AgentRecord agent, ClusterHead head) =>
        new(agent.Id, head.Id, head.Name, agent.Node, head.PortalKey, agent.IsProbe ? AgentHub.NoKeys : head.KeysForAgents);

    private async Task<Answer<EnrollResponse>> AddWatcherAsync(
        EnrollmentTokenRow token, EnrollRequest request, CancellationToken cancellationToken)
    {
        var added = await revisions.AddWatcherAsync(token, request.Node, request.PublicKey, cancellationToken);
        if (added.Value is { Head: var head })
        {
            await loader.ReadAgentsAsync(head.Id, cancellationToken);
            await loader.TakeAsync(head);
        }

        return added.As(watcher => Response(watcher.Agent, watcher.Head));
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
