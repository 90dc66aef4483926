using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using ClusterPortal.Agent.Linux.Tls;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Health.Checks.Protocols;

/// <summary>The client's side of TLS in one health check. It records when the server's certificate expires.</summary>
internal sealed class TlsSession(Attempt attempt, Stream transport) : IDisposable
{
    private X509Certificate?[] _certificates = [];

    /// <value>Usable after the handshake. The caller disposes it, which closes the transport.</value>
    public Stream Stream { get; } = !attempt.Check.VerifyCertificate && UnverifiedTlsStream.IsSupported
        ? new UnverifiedTlsStream(transport)
        : new SslStream(transport);

    public Task HandshakeAsync()
    {
        var host = attempt.Check.VirtualHost ?? attempt.Target.Server.Address.ToString();
        return Stream is SslStream tls ? HandshakeAsync(tls, host) : HandshakeAsync((UnverifiedTlsStream)Stream, host);
    }

    public void Dispose()
    {
        // The collector does not see their native memory, so their finalizers would come late.
        foreach (var certificate in _certificates)
            certificate?.Dispose();
    }

    private async Task HandshakeAsync(UnverifiedTlsStream tls, string host)
    {
        try
        {
            attempt.Certificate = await tls.HandshakeAsync(host, attempt.Deadline) ? tls.Certificate : throw Conversation.Closed();
        }
        catch (AuthenticationException e)
        {
            throw new CheckFailedException(HandshakeFailed(e));
        }
    }

    private async Task HandshakeAsync(SslStream tls, string host)
    {
        Sentence? trouble = null;
        var verifies = attempt.Check.VerifyCertificate;
        SystemTrust.Refresh();
        try
        {
            await tls.AuthenticateAsClientAsync(new SslClientAuthenticationOptions
            {
                TargetHost = host,
                CipherSuitesPolicy = HostCiphers.Policy,
                CertificateChainPolicy = new X509ChainPolicy
                {
                    DisableCertificateDownloads = true, // that would not keep to the check's time
                    RevocationMode = X509RevocationMode.NoCheck,
                    // Each handshake sorts all trusted CAs anew, so a check that accepts any certificate gets none.
                    TrustMode = verifies ? X509ChainTrustMode.System : X509ChainTrustMode.CustomRootTrust,
                },
                RemoteCertificateValidationCallback = (_, certificate, chain, errors) =>
                {
                    attempt.Certificate = certificate is X509Certificate2 shown ? CertificateLife.Of(shown) : null;
                    _certificates =
                        [certificate, .. chain?.ChainElements.Select(e => e.Certificate) ?? [], .. chain?.ChainPolicy.ExtraStore ?? []];
                    trouble = errors == SslPolicyErrors.None || !verifies ? null : Describe(errors, chain);
                    return trouble is null;
                },
            }, attempt.Deadline);
        }
        catch (AuthenticationException e)
        {
            throw new CheckFailedException(trouble ?? HandshakeFailed(e));
        }
    }

    private static Sentence HandshakeFailed(AuthenticationException e) => $"TLS handshake failed: {e.GetBaseException().Message}";

    private static Sentence Describe(SslPolicyErrors errors, X509Chain? chain) => errors switch
    {
        SslPolicyErrors.RemoteCertificateNameMismatch => (Sentence)$"the certificate is for another name",
        SslPolicyErrors.RemoteCertificateNotAvailable => $"no certificate",
        _ when chain?.ChainStatus.Any(s => s.Status.HasFlag(X509ChainStatusFlags.NotTimeValid)) == true =>
            $"the certificate has expired or is not valid yet",
        _ => $"the certificate is not trusted: {string.Join(", ", chain?.ChainStatus.Select(s => s.Status.ToString()) ?? [])}",
    };
}
