using System.Net;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Networking;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Logging;

namespace ClusterPortal.Agent.Host.Vips;

/// <summary>
/// Finds VIPs on this host that the agent did not add. The VIP filter hides them from the owner's probes, but it goes when the agent stops,
/// and two hosts would then answer. Used by one thread, except for <see cref="Warnings"/>.
/// </summary>
/// <param name="vips">Those that this node may hold.</param>
internal sealed partial class ForeignAddresses(IKernel kernel, AddressKeeper keeper, Func<IReadOnlyList<IpResource>> vips, ILogger log)
{
    private HashSet<(IPAddress Address, string Interface)> _seen = [];
    private HashSet<(IPAddress Address, string Interface)> _confirmed = [];
    private IReadOnlyList<string> _warnings = [];

    public IReadOnlyList<string> Warnings => Volatile.Read(ref _warnings);

    /// <summary>An address counts when two looks in a row find it, because the agent may be adding it during one.</summary>
    public bool NeedsConfirmation => _seen.Count > _confirmed.Count;

    public void Look()
    {
        var found = Find();
        var confirmed = found.Where(_seen.Contains).ToHashSet();
        foreach (var (address, name) in confirmed.Except(_confirmed).Take(AddressEvents.MostListed))
            LogFound(log, address, name);
        (_seen, _confirmed) = (found, confirmed);
        Volatile.Write(ref _warnings, [.. confirmed.Take(AddressEvents.MostListed)
            .Select(one => NodeWarning.Of(NodeWarning.ForeignAddress, $"{one.Interface}: {one.Address}"))]);
    }

    /// <summary>Those that are VIPs. A real server's copy on the loopback, a tunnel or a dummy does not count.</summary>
    /// <exception cref="KernelException">The links cannot be read.</exception>
    public static List<InterfaceAddress> Among(IEnumerable<InterfaceAddress> addresses, IEnumerable<IpResource> vips, IKernel kernel)
    {
        var declared = vips.ToLookup(vip => IPAddress.Parse(vip.Address), vip => vip.Device);
        var found = addresses.Where(a => declared.Contains(a.Address)).ToList();
        if (found.Count == 0)
            return found;
        var silent = kernel.Links.List().Where(l => l.Loopback || l.NoArp).Select(l => l.Name).ToHashSet(StringComparer.Ordinal);
        return found.FindAll(a => !silent.Contains(a.Interface) || declared[a.Address].Contains(a.Interface, StringComparer.Ordinal));
    }

    private HashSet<(IPAddress Address, string Interface)> Find()
    {
        var declared = vips();
        if (declared.Count == 0)
            return [];
        try
        {
            var found = Among(kernel.Addresses.List(), declared, kernel).Select(a => (a.Address, a.Interface)).ToHashSet();
            found.ExceptWith(keeper.Added.Select(a => (a.Address, a.Interface)));
            return found;
        }
        catch (KernelException e)
        {
            LogRefused(log, e.Message);
            return _confirmed;
        }
    }

    [LoggerMessage(LogLevel.Warning, "the VIP {Address} is on {Name}, and the agent did not add it. Remove the VIP or the address.")]
    private static partial void LogFound(ILogger log, IPAddress address, string name);

    [LoggerMessage(LogLevel.Debug, "cannot check for foreign addresses: {Reason}")]
    private static partial void LogRefused(ILogger log, string reason);
}
