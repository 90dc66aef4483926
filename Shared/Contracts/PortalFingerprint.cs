using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace ClusterPortal.Shared.Contracts;

/// <summary>The SHA-256 hash of the portal's TLS public key, in the form that curl's <c>--pinnedpubkey</c> takes.</summary>
public static class PortalFingerprint
{
    /// <summary>In place of a fingerprint: clients verify the portal through a certificate authority.</summary>
    public const string None = "none";

    private const string Prefix = "sha256//";

    public static string Of(X509Certificate2 certificate)
    {
        return Prefix + Convert.ToBase64String(SHA256.HashData(certificate.PublicKey.ExportSubjectPublicKeyInfo()));
    }

    public static bool IsValid(string text) => text is { Length: 52 } && text.StartsWith(Prefix, StringComparison.Ordinal)
        && Convert.TryFromBase64String(text[Prefix.Length..], new byte[SHA256.HashSizeInBytes], out var length)
        && length == SHA256.HashSizeInBytes;

    /// <summary>What the portal signs with a cluster's key to confirm its fingerprint. The agent's nonce prevents a replay.</summary>
    public static byte[] Statement(Guid clusterId, Guid nonce, string fingerprint) =>
        Encoding.UTF8.GetBytes($"clusterportal fingerprint 1\n{clusterId:D}\n{nonce:D}\n{fingerprint}\n");
}
