using System.Text.Json.Nodes;

namespace ClusterPortal.Client.Shell.Verbs;

/// <summary>The alerts of a cluster, which its portal sends, or else its agents.</summary>
internal interface IAlertBackEnd
{
    /// <summary>The open alerts and the last deliveries.</summary>
    Task<JsonNode> ReadAsync();

    Task<int> CountRecipientsAsync();

    /// <summary>Queues a test for each recipient, and answers as <see cref="ReadAsync"/> does.</summary>
    Task<JsonNode> QueueTestAsync();

    /// <summary>One attempt to a recipient that need not be saved.</summary>
    /// <returns>Its <c>recipient</c> as it may be shown, whether the test was <c>delivered</c>, and the <c>error</c>.</returns>
    Task<JsonNode> TestAsync(string recipient);
}
