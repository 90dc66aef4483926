using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Keepalived;

/// <summary>Records compare lists by reference, and each server has a command of its own.</summary>
internal sealed class SameCheck : IEqualityComparer<HealthCheck>
{
    public static readonly SameCheck Instance = new();

    public bool Equals(HealthCheck? x, HealthCheck? y) =>
        x is null || y is null ? x == y : x with { Command = y.Command } == y
            && x.Command.SequenceEqual(y.Command, StringComparer.Ordinal);

    public int GetHashCode(HealthCheck obj) => HashCode.Combine(obj.Type, obj.Service, obj.Request, obj.TimeoutMs, obj.Command.Count);
}
