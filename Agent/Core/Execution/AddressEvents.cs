using System.Globalization;
using System.Net;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Networking;

namespace ClusterPortal.Agent.Core.Execution;

/// <summary>
/// Events about VIPs: one per address for a few, and one for the whole batch otherwise, so that a large move cannot flood the log.
/// </summary>
public static class AddressEvents
{
    /// <summary>A larger batch is one event: <c>address</c> is its first address and <c>more</c> counts the others.</summary>
    public const int MostListed = 16;

    public static void Emit(
        IEventSink events, string kind, EventSeverity severity, IReadOnlyList<IPAddress> addresses,
        params ReadOnlySpan<(string, string)> data)
    {
        if (addresses.Count > MostListed)
        {
            var more = (addresses.Count - 1).ToString(CultureInfo.InvariantCulture);
            events.Emit(kind, severity, [("address", addresses[0].ToString()), ("more", more), .. data]);
            return;
        }

        foreach (var address in addresses)
            events.Emit(kind, severity, [("address", address.ToString()), .. data]);
    }

    /// <summary>The same for each interface, which the events name.</summary>
    public static void Emit(
        IEventSink events, string kind, EventSeverity severity, IEnumerable<InterfaceAddress> addresses,
        params ReadOnlySpan<(string, string)> data)
    {
        foreach (var same in addresses.GroupBy(a => a.Interface, a => a.Address, StringComparer.Ordinal))
            Emit(events, kind, severity, same.ToList(), [("interface", same.Key), .. data]);
    }
}
