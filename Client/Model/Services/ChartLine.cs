namespace ClusterPortal.Client.Model.Services;

/// <param name="Colour">The number of a series colour in tokens.css, or <see cref="Total"/>.</param>
/// <param name="Values">Null where there is no data.</param>
public sealed record ChartLine(string Label, int Colour, IReadOnlyList<double?> Values)
{
    public const int Colours = 8;
    public const int Total = -1;
}

public enum TrafficMeasure
{
    Connections,
    Active,
    Packets,
    Bytes,
    Latency,
}
