using System.Text.Json.Nodes;

namespace ClusterPortal.Client.Shell.Verbs;

/// <summary>An operation that a portal or an agent has started.</summary>
/// <param name="ReadAsync">Looks once at how it stands.</param>
/// <param name="Continuation">Says what becomes of it if the command no longer waits.</param>
internal sealed record FollowedOperation(JsonNode Started, Func<Task<JsonNode>> ReadAsync, Func<string> Continuation)
{
    /// <value>For people, if the JSON's subject is shorter than a portal's.</value>
    public string? Subject { get; init; }
}
