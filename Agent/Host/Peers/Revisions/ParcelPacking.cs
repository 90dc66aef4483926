using ClusterPortal.Agent.Core.Revisions;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Peers.Revisions;

/// <summary>Encrypts a revision for other members, because it may hold passwords.</summary>
public static class ParcelPacking
{
    private static readonly ParcelSeal Seal = new("clusterportal revision", longest: 64 * 1024 * 1024);

    /// <summary>For a revision that is held and not handed on.</summary>
    public static RevisionParcel Kept(RevisionEnvelope revision)
    {
        return new RevisionParcel(revision.Number, AgentMemory.ShortHash(revision.Hash), ReadOnlyMemory<byte>.Empty);
    }

    /// <summary>Null when the ring has no usable key.</summary>
    public static RevisionParcel? Pack(RevisionEnvelope revision, KeyRing ring)
    {
        return Seal.Pack(revision, ContractJson.Default.RevisionEnvelope, ring) is { } bytes
            ? new RevisionParcel(revision.Number, AgentMemory.ShortHash(revision.Hash), bytes)
            : null;
    }

    /// <summary>Null when the bytes are no revision, or of a key that is not on the ring.</summary>
    public static RevisionEnvelope? Unpack(ReadOnlySpan<byte> bytes, KeyRing ring)
    {
        return Seal.Unpack(bytes, ContractJson.Default.RevisionEnvelope, ring);
    }
}
