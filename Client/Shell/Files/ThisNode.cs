using System.Text.Json;
using System.Text.Json.Nodes;

namespace ClusterPortal.Client.Shell.Files;

/// <summary>What the agent on this machine says about itself.</summary>
/// <param name="Portal">Null: its cluster has none.</param>
internal sealed record ThisNode(string Name, string Cluster, string? Portal)
{
    public const string StateDirectory = "/var/lib/clusterportal-agent";

    /// <summary>Null: this machine is in no cluster, or the user may not read that.</summary>
    public static ThisNode? Read()
    {
        try
        {
            var identity = JsonNode.Parse(File.ReadAllBytes(Path.Combine(StateDirectory, "identity.json")));
            return new($"{identity?["node"]}", $"{identity?["cluster"]}", identity?["portal"]?.ToString());
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or JsonException or InvalidOperationException)
        {
            return null;
        }
    }
}
