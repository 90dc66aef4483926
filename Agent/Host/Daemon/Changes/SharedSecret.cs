using System.Security.Cryptography;
using System.Text;
using System.Text.Unicode;
using ClusterPortal.Agent.Core.Revisions;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Daemon.Changes;

/// <summary>
/// The secret of a cluster that starts from a file. Each node derives the same id and keys from it and the cluster's name (RFC 5869).
/// The derivation must never change, or nodes of two releases would form two clusters.
/// </summary>
internal sealed class SharedSecret
{
    private const int Shortest = 32;
    private const int Longest = 4_096;

    private readonly byte[] _bytes;

    private SharedSecret(byte[] bytes) => _bytes = bytes;

    /// <exception cref="AgentException">It cannot be read, or is too short or too long.</exception>
    public static SharedSecret Read(string path)
    {
        var content = ReadStart(path);
        if (content.Length > Longest)
            throw new AgentException($"{path} has more than {Longest} bytes. Check that it is the secret's file.", ExitCodes.ConfigErrors);
        var bytes = WithoutEditorsMarks(content);
        if (bytes.Length < Shortest)
        {
            throw new AgentException($"The secret in {path} has {bytes.Length} bytes, and needs {Shortest}, because it gives root on "
                + "every node. Make one for all nodes: head -c 32 /dev/urandom | base64", ExitCodes.ConfigErrors);
        }

        return new(bytes);
    }

    public Guid ClusterId(string cluster) => new(Derive(cluster, "cluster id", 16), bigEndian: true);

    public JoinSecret WithFirstRevision(ClusterTopology topology)
    {
        var scalar = Derive(topology.Name, "signing key", 32);
        scalar[0] &= 0x7f; // a private key must be below the order of the curve
        using var key = ECDsa.Create(new ECParameters { Curve = ECCurve.NamedCurves.nistP256, D = scalar });
        var heartbeatKey = Convert.ToBase64String(Derive(topology.Name, "heartbeat key", 32));
        var ring = new KeyRing { SendWith = 1, Generation = 1, Keys = [new(1, heartbeatKey)] };
        var revision = RevisionSigning.Sign(ClusterId(topology.Name), 1, "", CanonicalJson.Write(topology), key);
        return new(key.ExportPkcs8PrivateKey(), ring, revision with { Lineage = FirstRevision.Lineage });
    }

    private static byte[] ReadStart(string path)
    {
        try
        {
            using var file = File.OpenRead(path);
            var buffer = new byte[Longest + 1];
            return buffer[..file.ReadAtLeast(buffer, buffer.Length, throwOnEndOfStream: false)];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new AgentException($"{path} cannot be read: {e.Message} Check the path and its permissions.", e);
        }
    }

    /// <summary>
    /// A text is the same secret whatever its BOM and line ends. Raw bytes count as they are, so <see cref="InputText"/> must not read
    /// them: random bytes can begin like the mark of UTF-16.
    /// </summary>
    private static byte[] WithoutEditorsMarks(byte[] content)
    {
        if (!Utf8.IsValid(content))
            return content;
        var text = Encoding.UTF8.GetString(content).TrimStart('\uFEFF').Replace("\r\n", "\n", StringComparison.Ordinal);
        return Encoding.UTF8.GetBytes(text.Trim(' ', '\t', '\r', '\n'));
    }

    private byte[] Derive(string cluster, string purpose, int length) => HKDF.DeriveKey(HashAlgorithmName.SHA256, _bytes, length,
        salt: Encoding.UTF8.GetBytes(cluster), info: Encoding.UTF8.GetBytes("ClusterPortal " + purpose));
}
