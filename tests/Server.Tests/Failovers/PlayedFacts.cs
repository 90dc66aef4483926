using ClusterPortal.Shared.Outages;

namespace ClusterPortal.Server.Tests.Failovers;

/// <summary>Facts of agents whose clocks all show the portal's time.</summary>
internal static class PlayedFacts
{
    private static readonly ClockReading Clock = new(ClockReading.PortalPrefix + "played", 0);

    public static (string, string)[] Of(SignalKey key, SignalValue value, long fromUs, long toUs)
    {
        var former = value == SignalValue.Good ? SignalValue.Bad : SignalValue.Good;
        return [.. FactEvent.Particulars([new(key, former, value, Clock.At(fromUs), Clock.At(toUs))], Clock.At(toUs))];
    }

    public static (string, string)[] Holds(string node, string group, bool holds, long fromUs, long toUs) =>
        Of(new(Signal.Holds, node, Subjects.Group(group)), holds ? SignalValue.Good : SignalValue.Bad, fromUs, toUs);

    /// <summary>For the end of a probe's gap.</summary>
    public static (string, string) Stamp(long atUs) => (FactEvent.Clock, Clock.At(atUs).ToString());
}
