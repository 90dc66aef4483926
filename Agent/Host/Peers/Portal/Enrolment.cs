using System.Net.Http.Json;
using System.Security.Cryptography;
using System.Text.Json;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Remedies;

namespace ClusterPortal.Agent.Host.Peers.Portal;

/// <summary>Makes the agent's own key and exchanges a one-time token for an identity.</summary>
public static class Enrolment
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    /// <exception cref="AgentException">The portal refused or could not be reached; the state directory is as it was.</exception>
    public static Task<AgentIdentity> EnrollAsync(StateDirectory state, PortalAddress portal,
        string token, string node, string kind, CancellationToken cancellationToken) =>
        EnrollAsync(state, portal, token, node, kind, mayChangeCluster: false, cancellationToken);

    /// <param name="mayChangeCluster">Also if the node holds another cluster's revision. Its peers then no longer hear it.</param>
    public static async Task<AgentIdentity> EnrollAsync(StateDirectory state, PortalAddress portal, string token, string node, string kind,
        bool mayChangeCluster, CancellationToken cancellationToken)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new EnrollRequest(token, node, Convert.ToBase64String(key.ExportSubjectPublicKeyInfo()));
        var answer = await AskAsync(portal, request, cancellationToken);
        if (!mayChangeCluster && state.ReadIdentity() is { } old && old.ClusterId != answer.ClusterId
            && state.ReadRevision()?.ClusterId == old.ClusterId)
        {
            throw new AgentException($"This node belongs to cluster {old.Cluster} ({old.ClusterId:D}), and the token was for another one. "
                + "Nothing was changed here. If the portal was lost or the cluster deleted, adopt it, which stops nothing: run "
                + $"\"{AdoptionCommand.For(old.Cluster, old.Node)}\", and then that file here. "
                + "To leave the cluster, enrol with a new token and --replace.");
        }

        var identity = new AgentIdentity
        {
            AgentId = answer.AgentId,
            ClusterId = answer.ClusterId,
            Cluster = answer.Cluster,
            Node = answer.Node,
            Kind = kind,
            Portal = portal.Text,
            PortalKey = answer.PortalKey,
        };
        state.Install(identity, () =>
        {
            state.WriteKey(key);
            state.WriteKeyRing(answer.Keys);
            state.WriteFingerprint(portal.Trust.Fingerprint);
            state.WriteCa(portal.Trust.CaToKeep);
        });
        return identity;
    }

    /// <summary>
    /// Brings the node's cluster to a portal that does not have it. Only the identity changes, so a crash leaves the old or the new.
    /// </summary>
    /// <exception cref="AgentException">The node holds no cluster, or the portal refused or could not be reached.</exception>
    public static async Task<AgentIdentity> AdoptAsync(
        StateDirectory state, PortalAddress portal, string token, CancellationToken cancellationToken)
    {
        using var key = state.ReadKey();
        if (key is null || state.ReadIdentity() is not { } old || state.ReadKeyRing() is not { } keys
            || state.ReadRevision() is not { ForWatching: false } revision
            || RevisionAcceptance.Judge(revision, held: null, old.SignerOf(revision)).Topology is null)
        {
            throw new AgentException($"{state.Path} holds no complete cluster to adopt. Adopt the other nodes, then enrol this one.");
        }

        var request = new EnrollRequest(token, old.Node, Convert.ToBase64String(key.ExportSubjectPublicKeyInfo()))
        {
            AgentId = old.AgentId,
            State = new HeldState(revision, keys).Pack(),
        };
        var answer = await AskAsync(portal, request, cancellationToken);
        var identity = old with { Portal = portal.Text, PortalKey = answer.PortalKey, FormerPortalKey = old.SignerOf(revision).PortalKey };
        state.WriteFingerprint(portal.Trust.Fingerprint);
        state.WriteCa(portal.Trust.CaToKeep);
        state.WriteIdentity(identity);
        state.Standalone.Erase();
        return identity;
    }

    private static async Task<EnrollResponse> AskAsync(PortalAddress portal, EnrollRequest request, CancellationToken cancellationToken)
    {
        using var handler = portal.CreateHandler();
        using var http = new HttpClient(handler) { BaseAddress = portal.Root, Timeout = Timeout };
        try
        {
            using var response = await http.PostAsJsonAsync("api/v1/enroll", request, ContractJson.Default.EnrollRequest, cancellationToken);
            if (!response.IsSuccessStatusCode)
                throw new AgentException($"The portal at {portal.Text} refused to enrol {request.Node}: {await ReasonAsync(response, cancellationToken)} Ask for a new token if this one was used or has expired.");
            return await response.Content.ReadFromJsonAsync(ContractJson.Default.EnrollResponse, cancellationToken)
                ?? throw new AgentException($"The server at {portal.Text} sent an empty response. Check the portal's address.");
        }
        catch (HttpRequestException e) when (portal.Trust.Refusal is { } refusal)
        {
            throw new AgentException($"The server at {portal.Text} was not sent the token. {refusal}", e);
        }
        catch (Exception e) when (e is HttpRequestException || (e is OperationCanceledException && !cancellationToken.IsCancellationRequested))
        {
            throw new AgentException($"The portal at {portal.Text} cannot be reached: {e.Message} Check the address and that the portal runs.", e);
        }
        catch (JsonException e)
        {
            throw new AgentException($"The server at {portal.Text} is not a ClusterPortal. Check the address.", e);
        }
    }

    /// <summary>The detail of a problem+json answer (RFC 9457), or its status.</summary>
    internal static async Task<string> ReasonAsync(HttpResponseMessage response, CancellationToken cancellationToken)
    {
        var status = $"HTTP {(int)response.StatusCode}.";
        try
        {
            var body = await response.Content.ReadAsByteArrayAsync(cancellationToken);
            using var document = JsonDocument.Parse(body);
            foreach (var name in (ReadOnlySpan<string>)["detail", "title"])
            {
                if (document.RootElement.TryGetProperty(name, out var text) && text.ValueKind == JsonValueKind.String)
                    return $"{text.GetString()} ({status})";
            }
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException or HttpRequestException)
        {
            // The status alone then.
        }

        return status;
    }
}
