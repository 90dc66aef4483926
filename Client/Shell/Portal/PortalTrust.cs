using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Files;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Shell.Portal;

/// <summary>Verifies the portal's certificate by a pinned public key, a private CA or the system's CAs, and explains a refusal.</summary>
internal sealed class PortalTrust(Login login)
{
    private const int LongestBundle = 4 * 1024 * 1024;

    /// <value>Why the latest certificate was refused; null if it was accepted.</value>
    public string? Refusal { get; private set; }

    public SslClientAuthenticationOptions Options()
    {
        if (login.Fingerprint is { } pin && !PortalFingerprint.IsValid(pin))
        {
            throw new CliException(ExitCode.Usage,
                $"\"{pin}\" is not a fingerprint. Copy it from the portal: sha256// and 44 characters of base64.");
        }

        return new SslClientAuthenticationOptions
        {
            CertificateChainPolicy = login.CaFile is { } file ? PrivateCa(file) : null,
            RemoteCertificateValidationCallback = (_, shown, chain, errors) => (Refusal = Judge(shown, chain, errors)) is null,
        };
    }

    private static X509ChainPolicy PrivateCa(string file)
    {
        var policy = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        try
        {
            policy.CustomTrustStore.ImportFromPem(InputText.Read(LocalFiles.Read(file, LongestBundle)));
        }
        catch (CryptographicException)
        {
            policy.CustomTrustStore.Clear();
        }

        return policy.CustomTrustStore.Count > 0 ? policy
            : throw new CliException(ExitCode.Invalid, $"{file} holds no certificate. Name the CA's certificate in PEM format.");
    }

    private string? Judge(X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors) =>
        CertificateRefusal.Of(certificate, chain, errors, login.Fingerprint, pinSuffices: true) switch
        {
            null => null,
            { Shown: null } => "it showed no certificate.",
            { Why: null, Shown: var shown } => $"its fingerprint is {shown}, not the expected {login.Fingerprint}. "
                + "If the portal's key was replaced, log in again with the new fingerprint. Otherwise another server is answering.",
            var (shown, issuer, why) => $"its certificate, issued by \"{issuer}\", is not trusted ({why}). Its fingerprint is {shown}. "
                + "If the portal shows the same one, log in with --fingerprint; for a private CA, use --ca-file.",
        };
}
