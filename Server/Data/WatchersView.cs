using System.Security.Cryptography;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Data;

/// <summary>
/// What the agents of a watched cluster get in the place of its revision and keys. Anyone who has seen the command can add a machine,
/// so they learn no secret before an admin takes over.
/// </summary>
/// <param name="Revision">The newest one, with its secrets hidden.</param>
/// <param name="Keys">A key with which the machines make comparable digests of their files. No heartbeat is valid with it.</param>
public sealed record WatchersView(RevisionEnvelope Revision, KeyRing Keys)
{
    internal static WatchersView Of(ClusterHead head, ECDsa signingKey)
    {
        var document = CanonicalJson.Write(Secrets.Hide(head.Topology));
        var revision = RevisionSigning.Sign(head.Id, head.Revision.Number, previousHash: "", document, signingKey);
        var derived = HMACSHA256.HashData(Convert.FromBase64String(head.Keys.Keys[0].Secret), "digests of watched files"u8);
        var keys = new KeyRing { SendWith = Watching.DigestKeyId, Keys = [new(Watching.DigestKeyId, Convert.ToBase64String(derived))] };
        return new(revision with { ForWatching = true }, keys);
    }
}
