using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Host.Vips;

/// <summary>
/// When a calm owner sends ARP by itself. Periodic announcements and the search for duplicates alternate, two packets at a time and more
/// than a second apart, because a switch with dynamic ARP inspection disables a port that exceeds its limit in any one second.
/// </summary>
internal static class ArpSlots
{
    private static readonly long Period = TimeSpan.FromSeconds(2.5).Ticks;

    public static Instant NextAnnouncement(Instant after) => new(((after.Ticks / Period) + 1) * Period);

    public static Instant NextSearch(Instant after) => NextAnnouncement(after + new TimeSpan(Period / 2)) - new TimeSpan(Period / 2);
}
