using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Topologies;

/// <summary>Reads a topology that a user has sent as JSON. Only its shape is checked here.</summary>
public static class TopologyText
{
    /// <summary>Reads the next revision of a cluster.</summary>
    public static Answer<ClusterTopology> Parse(string document, ClusterTopology current) =>
        Parse(document).As(written => OmittedFields.Fill(written, document, current));

    public static Answer<ClusterTopology> Parse(string document)
    {
        var parsed = CanonicalJson.Parse(document);
        return parsed.Topology is { } topology
            ? Answers.Ok(topology)
            : Answers.Not<ClusterTopology>(
                Codes.Invalid,
                $"The document is not a valid topology: {Sentence.Join(parsed.Problems.Take(3).Select(p => p.Said ?? $"{p.Message}"))}",
                parsed.Problems);
    }
}
