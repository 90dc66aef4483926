using System.Text.Json;

namespace ClusterPortal.Shared.Topology;

/// <summary>The omitted fields of a document whose values depend on the topology that the cluster has now.</summary>
public static class OmittedFields
{
    /// <param name="written">Its rules have not been checked yet.</param>
    /// <param name="json">The text from which it was read. Only that tells an omitted field from its default.</param>
    /// <param name="current">The cluster's newest revision.</param>
    public static ClusterTopology Fill(ClusterTopology written, string json, ClusterTopology current)
    {
        var document = JsonElement.Parse(json);
        return OmittedForwarding.Fill(ImpliedFields.Follow(written, document, current), document, current);
    }
}
