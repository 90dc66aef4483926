using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Host.Health.Conditions;

/// <summary>When the results that gave a condition its verdict began to differ from those before, however many it took.</summary>
/// <param name="From">When the last check with the former result began; null: there was none.</param>
/// <param name="To">When the first check with this result ended.</param>
internal sealed record ResultChange(Reading Result, Instant? From, Instant To);
