using System.Security.Cryptography;
using System.Text;
using ClusterPortal.Agent.Host.Errors;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Host.Storage;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Standalone;

/// <summary>All that makes a host a member of a cluster without a portal: its keys and a revision.</summary>
/// <param name="signingKey">PKCS #8.</param>
internal sealed class JoinSecret(byte[] signingKey, KeyRing keys, RevisionEnvelope revision)
{
    private const string Prefix = "clusterportal-join-1";

    public KeyRing Keys => keys;

    public RevisionEnvelope Revision => revision;

    public ClusterTopology Topology => field ??= CanonicalJson.ReadStored(revision.Document);

    public static JoinSecret ForNew(ClusterTopology topology)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var secret = Convert.ToBase64String(RandomNumberGenerator.GetBytes(32));
        var ring = new KeyRing { SendWith = 1, Generation = 1, Keys = [new(1, secret)] };
        return new(key.ExportPkcs8PrivateKey(), ring, RevisionSigning.Sign(Guid.NewGuid(), 1, "", CanonicalJson.Write(topology), key));
    }

    /// <summary>As this node holds it now.</summary>
    public static JoinSecret Of(StateDirectory state) => state.ReadIdentity() switch
    {
        null => throw new AgentException($"{state.Path} holds no cluster. Run init or join first.", ExitCodes.NotEnrolled),
        { Portal: { } portal } => throw new AgentException($"The portal {portal} manages this cluster. Make changes there."),
        _ when state.Standalone.HasKey && state.ReadKeyRing() is { } ring && state.ReadRevision() is { } held =>
            new(state.Standalone.ReadKey(), ring, held),
        _ => throw new AgentException($"{state.Path} lacks a key or the revision. Use another member, or run join --replace here."),
    };

    /// <summary>Spaces and line breaks are ignored, because terminals and mail programs add them. No error repeats the text.</summary>
    public static JoinSecret Parse(string text)
    {
        var parts = string.Concat(text.Where(c => !char.IsWhiteSpace(c))).Split(':');
        if (parts[0] != Prefix)
            throw new AgentException($"That is not a join secret, which begins with {Prefix}. Give join the file that init named.");
        var key = new byte[256];
        return parts is [_, var pkcs8, var packed, var sum] && sum == Checksum(pkcs8 + packed)
            && Convert.TryFromBase64String(pkcs8, key, out var length) && HeldState.Unpack(packed) is ({ } held, { } ring)
            ? new(key[..length], ring, held)
            : throw new AgentException("The join secret is incomplete or altered. Copy the whole file again.");
    }

    public string Write()
    {
        var (pkcs8, packed) = (Convert.ToBase64String(signingKey), new HeldState(revision, keys).Pack());
        return $"{Prefix}:{pkcs8}:{packed}:{Checksum(pkcs8 + packed)}\n";
    }

    public JoinSecret With(RevisionEnvelope other) => new(signingKey, keys, other);

    public RevisionEnvelope SignNext(long number, ClusterTopology topology)
    {
        using var key = ECDsa.Create();
        key.ImportPkcs8PrivateKey(signingKey, out _);
        return RevisionSigning.Sign(revision.ClusterId, number, revision.Hash, CanonicalJson.Write(topology), key);
    }

    public void Install(StateDirectory state, string node, bool standby = false)
    {
        using ECDsa own = ECDsa.Create(ECCurve.NamedCurves.nistP256), signer = ECDsa.Create();
        signer.ImportPkcs8PrivateKey(signingKey, out _);
        var identity = new AgentIdentity
        {
            AgentId = Guid.NewGuid(),
            ClusterId = revision.ClusterId,
            Cluster = Topology.Name,
            Node = node,
            PortalKey = Convert.ToBase64String(signer.ExportSubjectPublicKeyInfo()),
        };
        state.Install(identity, () =>
        {
            state.Standalone.WriteKey(signingKey);
            AtomicFile.Write(state.Standalone.SecretFile, Encoding.ASCII.GetBytes(Write()));
            if (standby)
                state.WriteStandby(standby: true);
            state.WriteKey(own);
            state.WriteKeyRing(keys);
            state.WriteRevision(revision);
        });
    }

    private static string Checksum(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)).AsSpan(0, 4));
}
