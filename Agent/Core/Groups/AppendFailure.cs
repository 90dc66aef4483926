using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Core.Groups;

/// <summary>The latest failed start of a resource that was appended to a running group.</summary>
/// <param name="Count">Its failed starts in a row.</param>
internal sealed record AppendFailure(string Resource, Sentence Error, int Count, Instant At)
{
    public Instant RetryAt { get; init; } = At + Backoff.Delay(Count - 1);
}
