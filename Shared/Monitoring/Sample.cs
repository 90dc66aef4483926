namespace ClusterPortal.Shared.Monitoring;

/// <summary>The value of one series; null leaves the series out.</summary>
public sealed record Sample(double? Value, params (string Name, string Value)[] Labels)
{
    public static Sample Of(bool value, params (string Name, string Value)[] labels) => new(value ? 1 : 0, labels);
}
