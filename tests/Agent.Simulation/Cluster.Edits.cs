using System.Globalization;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Simulation;

/// <summary>Revisions that members make. Their histories fork, so an index of <see cref="Revisions"/> does not give the number.</summary>
public sealed partial class Cluster
{
    private readonly List<long> _numbers = [1];
    private readonly Dictionary<int, RevisionEnvelope> _envelopes = [];

    /// <value>Nodes send only to those that their revision names, and to voters.</value>
    internal bool IsUnicast { get; set; }

    /// <value>The revision by which the cluster is judged: the last one made, or the one on which the members agree.</value>
    internal int Current { get; set; }

    internal long NumberOf(int revision) => _numbers[revision];

    internal ulong HashOf(int revision) => EnvelopeOf(revision) is { } envelope
        ? ulong.Parse(envelope.Hash.AsSpan(0, 16), NumberStyles.HexNumber, CultureInfo.InvariantCulture)
        : (ulong)NumberOf(revision);

    /// <summary>Null: it is from the portal.</summary>
    internal RevisionEnvelope? EnvelopeOf(int revision) => _envelopes.GetValueOrDefault(revision);

    internal int AddRevision(RevisionEnvelope envelope)
    {
        var revision = AddRevision(CanonicalJson.ReadStored(envelope.Document));
        (_numbers[revision], _envelopes[revision]) = (envelope.Number, envelope);
        return revision;
    }
}
