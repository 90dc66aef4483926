using System.Globalization;
using System.Security.Cryptography;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Peers.Portal;

/// <summary>
/// Asks a portal that refuses this agent why. A refusal alone proves nothing: the portal may be restored from an older backup, or be
/// another one. Only an answer that is signed with the cluster's key counts.
/// </summary>
public sealed class RevocationCheck(AgentIdentity identity, PortalAddress portal, TimeProvider time)
{
    /// <summary>Each question costs the portal a query, and the agent tries to connect every few seconds.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    private long? _answeredAt;

    /// <summary>Null: it has not confirmed a revocation, or has answered a moment ago.</summary>
    public async Task<PortalRevoked?> AskAsync(RevisionEnvelope? held, CancellationToken cancellationToken)
    {
        if (_answeredAt is { } at && time.GetElapsedTime(at) < Pause)
            return null;
        var nonce = Guid.NewGuid();
        try
        {
            using var handler = portal.CreateHandler();
            using var http = new HttpClient(handler) { Timeout = Timeout, MaxResponseContentBufferSize = 4096 };
            var question = new Uri(portal.Root, $"install/dismissal?agent={identity.AgentId:D}&nonce={nonce:D}&revision={held?.Hash}");
            using var response = await http.GetAsync(question, cancellationToken);
            _answeredAt = time.GetTimestamp();
            return response.IsSuccessStatusCode ? Verified(await response.Content.ReadAsStringAsync(cancellationToken), nonce) : null;
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException or FormatException or CryptographicException
            or InvalidOperationException or IOException or AgentException)
        {
            return null;
        }
    }

    private PortalRevoked? Verified(string answer, Guid nonce)
    {
        if (answer.Split('\n') is not [var number, var signature]
            || !long.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var removedIn))
            return null;
        using var key = ECDsa.Create();
        key.ImportSubjectPublicKeyInfo(Convert.FromBase64String(identity.PortalKey), out _);
        var statement = PortalDismissal.Statement(identity.ClusterId, identity.AgentId, nonce, removedIn);
        return key.VerifyData(statement, Convert.FromBase64String(signature), HashAlgorithmName.SHA256) ? new(removedIn) : null;
    }
}
