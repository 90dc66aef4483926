using System.Runtime.InteropServices;

namespace ClusterPortal.Server.Live.Traffic;

/// <summary>Sums over samples, for a service or a real server. Divided by the number of samples they give the mean.</summary>
/// <param name="Connections">New connections per second; packets and bytes are rates too.</param>
/// <param name="CheckMs">Summed over the <paramref name="Passed"/> samples only.</param>
/// <param name="Checked">Samples with a result of the health check, good or bad.</param>
[StructLayout(LayoutKind.Auto)]
public readonly record struct TrafficValues(
    float Connections, float InPackets, float OutPackets, float InBytes, float OutBytes,
    float Active = 0, float CheckMs = 0, float Passed = 0, float Checked = 0)
{
    public TrafficValues Add(TrafficValues other) => new(
        Connections + other.Connections, InPackets + other.InPackets, OutPackets + other.OutPackets, InBytes + other.InBytes,
        OutBytes + other.OutBytes, Active + other.Active, CheckMs + other.CheckMs, Passed + other.Passed, Checked + other.Checked);
}
