using System.Globalization;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Simulation;
using ClusterPortal.Shared.Outages;

namespace ClusterPortal.Server.Tests.Failovers;

/// <summary>
/// Gives the simulated agents' facts the clocks of real machines. The simulator's run up to a hundredth off, to try the lease. Here each
/// boot's is off by up to 50 millionths, and has made a round trip to the portal up to five minutes earlier.
/// </summary>
internal sealed class FactClocks(Cluster cluster)
{
    private readonly Dictionary<NodeClock, int> _boots = [];

    public Dictionary<string, string> Translate(Machine machine, IReadOnlyDictionary<string, string> said)
    {
        _boots.TryAdd(machine.Clock, _boots.Count + 1);
        var boot = _boots[machine.Clock];
        var nowUs = cluster.Scheduler.Now / TimeSpan.TicksPerMicrosecond;
        var askedUs = nowUs - (nowUs % 300_000_000);
        var portal = new ClockReading(ClockReading.PortalPrefix + "1", askedUs + (boot * 97 % 400));
        var data = new Dictionary<string, string>(said, StringComparer.Ordinal)
        {
            [FactEvent.Clock] = new ClockReading($"boot{boot}", Shown(nowUs)).ToString(),
            [FactEvent.RoundTrips] = new RoundTrip(Shown(askedUs), portal, Shown(askedUs + 400)).ToString(),
        };
        foreach (var name in said.Keys.Where(key => key is "fromUs" or "toUs"))
            data[name] = Shown(TrueUs(long.Parse(said[name], CultureInfo.InvariantCulture))).ToString(CultureInfo.InvariantCulture);
        return data;

        long Shown(long trueUs) => trueUs + (trueUs * ((boot * 37 % 101) - 50) / 1_000_000) - (boot * 7_777_777_777);

        // By the rate of the machine's clock, because a reading may be older than its boot.
        long TrueUs(long readUs)
        {
            var second = machine.Clock.At(cluster.Scheduler.Now + TimeSpan.TicksPerSecond) - machine.Now;
            var age = machine.Now - new Instant(readUs * TimeSpan.TicksPerMicrosecond);
            return nowUs - (long)Math.Round(age / second * 1_000_000);
        }
    }
}
