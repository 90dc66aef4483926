using System.Net;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Host.State.Events;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Networking;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Logging;

namespace ClusterPortal.Agent.Host.Vips;

/// <summary>
/// Addresses that an earlier life of this agent left (kill -9 takes no leave): removed and said before the first heartbeat, so that what this
/// node then reports as stopped is stopped.
/// </summary>
internal static partial class LeftOvers
{
    /// <summary>Only what an agent added, or inherited in a take-over.</summary>
    public static void Clear(
        ClusterTopology topology, string node, IKernel kernel, AddressOwnership ownership, EventLog events, ILogger log)
    {
        var managed = VipFilterControl.VipsOf(topology, node)
            .Select(r => IPAddress.TryParse(r.Address, out var address) ? address : IPAddress.None).ToHashSet();
        if (managed.Count > 0)
            Remove([.. ownership.Read().Agents.Where(a => managed.Contains(a.Address)).Reverse()], kernel, events, log);
    }

    private static void Remove(List<InterfaceAddress> left, IKernel kernel, EventLog events, ILogger log)
    {
        var removals = left.Zip(kernel.Addresses.RemoveAll(left), (address, removal) => (Address: address, removal.Refusal)).ToList();
        foreach (var (address, refusal) in removals.Where(r => r.Refusal is not null).Take(AddressEvents.MostListed))
            LogStays(log, address.Address.ToString(), refusal!.Message);
        var removed = removals.Where(r => r.Refusal is null).Select(r => r.Address).ToList();
        foreach (var address in removed.Take(AddressEvents.MostListed))
            LogAddress(log, address.Address, address.Interface);
        AddressEvents.Emit(events, EventKind.AddressRemoved, EventSeverity.Warning, removed);
    }

    [LoggerMessage(LogLevel.Warning, "removed the address {Address} from {Interface}, which was left from before this agent restarted")]
    private static partial void LogAddress(ILogger log, IPAddress address, string @interface);

    [LoggerMessage(LogLevel.Error, "{What} is left from before this agent restarted: {Reason}")]
    private static partial void LogStays(ILogger log, string what, string reason);
}
