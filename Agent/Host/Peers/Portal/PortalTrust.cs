using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Peers.Portal;

/// <summary>Verifies the portal by a pinned key, a private CA or both; with neither, by the system's CAs.</summary>
public sealed class PortalTrust(string? fingerprint = null, string? caFile = null)
{
    public string? Fingerprint { get; private set; } = fingerprint;

    /// <value>Why the certificate of the latest connection was refused; null if it was not.</value>
    public string? Refusal { get; private set; }

    /// <value>Stores a fingerprint that the portal confirmed; null is for none.</value>
    public Action<string?>? Remember { get; init; }

    /// <value>The CA file was given on the command line, so enrolment stores a copy of it.</value>
    public bool KeepsCa { get; init; }

    /// <value>With <see cref="KeepsCa"/>: the certificates that the latest connection used, as PEM, without any key in their file.</value>
    public string? CaToKeep { get; private set; }

    /// <exception cref="AgentException">The CA file cannot be used.</exception>
    public SslClientAuthenticationOptions Options()
    {
        Refusal = null;
        var ca = caFile is null ? null : PrivateCa(caFile);
        CaToKeep = KeepsCa ? ca?.CustomTrustStore.ExportCertificatePems() : null;
        return new SslClientAuthenticationOptions
        {
            CertificateChainPolicy = ca ?? (Fingerprint is not null ? Offline() : null),
            RemoteCertificateValidationCallback = (_, shown, chain, errors) => (Refusal = Judge(shown, chain, errors)) is null,
        };
    }

    /// <summary>
    /// After a refusal, asks the server to sign its fingerprint with the cluster's key, which only the real portal has. So a new TLS key
    /// loses no agent. Nothing secret is sent, and a server that only relays the request returns a fingerprint that is not its own.
    /// </summary>
    /// <returns>True if the server is trusted from now on.</returns>
    public async Task<bool> FollowAsync(PortalAddress portal, Guid cluster, string clusterKey, CancellationToken cancellationToken)
    {
        if (Refusal is null || caFile is not null)
            return false;
        var (nonce, shown, signedByCa) = (Guid.NewGuid(), "", false);
        using var handler = portal.CreateHandler(new SslClientAuthenticationOptions
        {
            CertificateChainPolicy = Offline(),
            RemoteCertificateValidationCallback = (_, certificate, _, errors) =>
            {
                shown = certificate is X509Certificate2 leaf ? PortalFingerprint.Of(leaf) : "";
                signedByCa = errors == SslPolicyErrors.None;
                return shown.Length > 0;
            },
        });
        using var http = new HttpClient(handler) { Timeout = TimeSpan.FromSeconds(10), MaxResponseContentBufferSize = 1024 };
        try
        {
            var question = new Uri(portal.Root, $"install/fingerprint?cluster={cluster:D}&nonce={nonce:D}");
            if ((await http.GetStringAsync(question, cancellationToken)).Split('\n') is not [var confirmed, var signature]
                || !(confirmed == shown || (confirmed == PortalFingerprint.None && signedByCa)))
                return false;
            using var key = ECDsa.Create();
            key.ImportSubjectPublicKeyInfo(Convert.FromBase64String(clusterKey), out _);
            var statement = PortalFingerprint.Statement(cluster, nonce, confirmed);
            if (!key.VerifyData(statement, Convert.FromBase64String(signature), HashAlgorithmName.SHA256))
                return false;
            Fingerprint = confirmed == shown ? shown : null;
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException or FormatException or CryptographicException
            or InvalidOperationException or IOException)
        {
            return false;
        }

        try
        {
            Remember?.Invoke(Fingerprint);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The next start asks the portal again.
        }

        return true;
    }

    private static X509ChainPolicy Offline() => new() { RevocationMode = X509RevocationMode.NoCheck, DisableCertificateDownloads = true };

    // Read for each connection, so that a replaced file needs no restart.
    private static X509ChainPolicy PrivateCa(string file)
    {
        var policy = Offline();
        policy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        const string Remedy = "--ca-file, or ca-file in agent.conf, must name the certificate of the CA in PEM format.";
        try
        {
            policy.CustomTrustStore.ImportFromPemFile(file);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or CryptographicException or ArgumentException)
        {
            throw new AgentException($"{file} cannot be read: {e.Message} {Remedy}", e);
        }

        return policy.CustomTrustStore.Count > 0 ? policy : throw new AgentException($"{file} holds no certificate. {Remedy}");
    }

    private string? Judge(X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors) =>
        CertificateRefusal.Of(certificate, chain, errors, Fingerprint, pinSuffices: caFile is null) switch
        {
            null => null,
            { Shown: null } => "It showed no certificate.",
            { Why: null, Shown: var shown } => $"Its fingerprint is {shown}, not the expected {Fingerprint}. "
                + "Check the URL, and copy a new command from the dashboard. If that fails too, another server is answering.",
            { Why: CertificateRefusal.OtherName and var why } =>
                $"Its certificate is not trusted ({why}). Use a host name that the certificate lists.",
            var (_, issuer, why) => $"Its certificate, issued by \"{issuer}\", is not trusted ({why}). "
                + "Give the certificate of that CA with --ca-file when you enrol, or as ca-file in agent.conf. "
                + "If the portal generated its own certificate, use the command from the dashboard.",
        };
}
