using System.Security.Cryptography;
using System.Text;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.State;

/// <summary>The format of a join secret.</summary>
internal static class JoinSecretText
{
    public const string Prefix = "clusterportal-join-1";
    public const string Usage = "Give the join secret on standard input: clusterportal-agent join < FILE";

    /// <param name="signingKey">PKCS #8.</param>
    public static string Write(byte[] signingKey, KeyRing keys, RevisionEnvelope revision)
    {
        var (pkcs8, packed) = (Convert.ToBase64String(signingKey), new HeldState(revision, keys).Pack());
        return $"{Prefix}:{pkcs8}:{packed}:{Checksum(pkcs8 + packed)}\n";
    }

    /// <summary>Spaces and line breaks are ignored, because terminals and mail programs add them. No error repeats the text.</summary>
    public static (byte[] SigningKey, KeyRing Keys, RevisionEnvelope Revision) Parse(string text)
    {
        var parts = string.Concat(text.Where(c => !char.IsWhiteSpace(c))).Split(':');
        if (parts[0] != Prefix)
            throw new AgentException($"That is not a join secret, which begins with {Prefix}. Give join the file that init named.");
        var key = new byte[256];
        return parts is [_, var pkcs8, var packed, var sum] && sum == Checksum(pkcs8 + packed)
            && Convert.TryFromBase64String(pkcs8, key, out var length) && HeldState.Unpack(packed) is ({ } held, { } ring)
            ? (key[..length], ring, held)
            : throw new AgentException("The join secret is incomplete or altered. Copy the whole file again.");
    }

    private static string Checksum(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)).AsSpan(0, 4));
}
