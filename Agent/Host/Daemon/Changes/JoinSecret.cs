using System.Security.Cryptography;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Daemon.Changes;

/// <summary>All that makes a host a member of a cluster without a portal: its keys and a revision.</summary>
/// <param name="signingKey">PKCS #8.</param>
internal sealed class JoinSecret(byte[] signingKey, KeyRing keys, RevisionEnvelope revision)
{
    /// <summary>A command compares its draft several times and then signs it. A large one has megabytes.</summary>
    private (ClusterTopology Topology, string Document)? _draft;

    public KeyRing Keys => keys;

    public RevisionEnvelope Revision => revision;

    public ClusterTopology Topology => field ??= CanonicalJson.ReadStored(revision.Document);

    /// <value>The revision's own document may be in the form of an earlier release.</value>
    private string CanonicalDocument => field ??= CanonicalJson.Write(Topology);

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
        null => throw state.NotEnrolled($"{state.Path} holds no cluster. Run init or join first."),
        { Portal: { } portal } => throw new AgentException($"The portal {portal} manages this cluster. Make changes there, "
            + "or here after \"clusterportal login\". Without a login, this node can run out-of-service and in-service for itself."),
        _ when state.Standalone.HasKey && state.ReadKeyRing() is { } ring && state.ReadRevision() is { } held =>
            new(state.Standalone.ReadKey(), ring, held),
        _ => throw new AgentException($"{state.Path} lacks a key or the revision. Use another member, or run join --replace here."),
    };

    /// <summary>The same for a command that makes a revision, which a removed node cannot.</summary>
    public static JoinSecret OfMember(StateDirectory state)
    {
        var held = Of(state);
        var self = state.ReadIdentity()!.Node;
        return held.Topology.Nodes.Any(node => node.Name == self)
            ? held
            : throw new AgentException($"{self} has been removed from the cluster. Run this on {held.Topology.Nodes[0].Name}.");
    }

    public static JoinSecret Parse(string text)
    {
        var (key, ring, held) = JoinSecretText.Parse(text);
        return new(key, ring, held);
    }

    public bool Differs(ClusterTopology draft) => DocumentOf(draft) != CanonicalDocument;

    public string Write() => JoinSecretText.Write(signingKey, keys, revision);

    public JoinSecret With(RevisionEnvelope other) => new(signingKey, keys, other);

    public RevisionEnvelope SignNext(long number, ClusterTopology topology)
    {
        using var key = ECDsa.Create();
        key.ImportPkcs8PrivateKey(signingKey, out _);
        return RevisionSigning.Sign(revision.ClusterId, number, revision.Hash, DocumentOf(topology), key);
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
            state.Standalone.WriteSecret(keys, revision);
            if (standby)
                state.WriteStandby(standby: true);
            state.WriteKey(own);
            state.WriteKeyRing(keys);
            state.WriteRevision(revision);
        });
    }

    private string DocumentOf(ClusterTopology draft)
    {
        if (!ReferenceEquals(_draft?.Topology, draft))
            _draft = (draft, CanonicalJson.Write(draft));
        return _draft!.Value.Document;
    }
}
