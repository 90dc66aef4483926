namespace ClusterPortal.Client.Model.Services;

/// <param name="Colour">An index into the palette; -1 for a total.</param>
/// <param name="Values">Null where there is no data.</param>
public sealed record ChartLine(string Label, int Colour, IReadOnlyList<double?> Values);
