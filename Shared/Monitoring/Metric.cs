namespace ClusterPortal.Shared.Monitoring;

/// <summary>A Prometheus metric, and how to read its series from a subject such as a node.</summary>
public sealed record Metric<T>(string Name, string Help, Func<T, IEnumerable<Sample>> Read)
{
    public string Type => Name.EndsWith("_total", StringComparison.Ordinal) ? "counter" : "gauge";
}
