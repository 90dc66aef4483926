using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Host.State.Events;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Networking;
using Microsoft.Extensions.Logging;

namespace ClusterPortal.Agent.Host.Vips;

/// <summary>
/// Compares the held VIPs with the kernel: restores what is gone, announces again where a link has changed, keeps VIPs from becoming the
/// host's source address, and renews lifetimes. Does nothing without the lease. Used by the keeper's thread alone.
/// </summary>
internal sealed partial class AddressUpkeep(
    IKernel kernel, LeaseClock lease, EventLog events, AddressLifetimes lifetimes, AddressAnnouncements announcements, ILogger log)
{
    /// <summary>A VIP that cannot be restored for this long fails its group, so that another node can take it.</summary>
    private static readonly TimeSpan LongestMissing = TimeSpan.FromSeconds(3);

    /// <summary>Bounds the work and the events of a fight with a program that keeps changing the addresses.</summary>
    private static readonly TimeSpan RepairPause = TimeSpan.FromMilliseconds(250);

    private readonly HashSet<int> _disturbed = [];
    private Dictionary<string, Link> _links = new(StringComparer.Ordinal);

    /// <summary>Nothing is repaired before this moment.</summary>
    public Instant PausedUntil { get; private set; } = Instant.Past;

    /// <summary>The VIPs on these links are announced again at the next inspection that finds a carrier.</summary>
    public void Disturbed(IEnumerable<int> links) => _disturbed.UnionWith(links);

    /// <summary>The link as it was when a VIP was put on it, unless an inspection has seen it.</summary>
    public void Remember(Link link) => _links.TryAdd(link.Name, link);

    /// <summary>No VIP is held, so no change of a link needs an announcement.</summary>
    public void Forget()
    {
        _links.Clear();
        _disturbed.Clear();
    }

    public void Inspect(IReadOnlyList<HeldAddress> held)
    {
        if (!lease.Holds)
            return;
        try
        {
            var links = kernel.Links.List().DistinctBy(l => l.Name, StringComparer.Ordinal)
                .ToDictionary(l => l.Name, StringComparer.Ordinal);
            var listed = kernel.Addresses.List();
            foreach (var address in held.Where(a => a.Foreign)) // once it is gone, the agent adds its own
                address.Foreign = listed.Select(AddressOwnership.Place).Contains(AddressOwnership.Place(address.Address));
            var added = held.Where(a => !a.Foreign).ToList();
            var sources = new SourceAddresses(listed, links, added.Select(a => a.Address.Address).ToHashSet());
            foreach (var address in added)
                address.MissingSince = sources.IsListed(address.Address) ? null : address.MissingSince ?? LeaseClock.Now;
            var serving = held.Where(a => a.Service is not null).ToList();
            var restored = Restore(serving.FindAll(a => a.MissingSince is not null));
            var changed = ChangedLinks(links);
            announcements.Begin([.. restored.Union(serving.Where(a => changed.Contains(a.Address.Interface)))]);
            KeepFromSource(serving.FindAll(a => a is { MissingSince: null, Foreign: false }), sources);
        }
        catch (KernelException e)
        {
            LogRefused(log, e.Message);
        }
    }

    /// <summary>Renews the lifetimes that would be overdue at the next call.</summary>
    public void Renew(IReadOnlyList<HeldAddress> held)
    {
        var next = LeaseClock.Now + AddressLifetimes.RenewInterval;
        Write([.. held.Where(a => a is { MissingSince: null, Foreign: false } && a.RenewAt <= next)]);
    }

    private List<HeldAddress> Restore(List<HeldAddress> missing)
    {
        if (missing.Count == 0)
            return [];
        PausedUntil = LeaseClock.Now + RepairPause;
        var restored = new List<HeldAddress>();
        foreach (var (address, refusal) in missing.Zip(Write(missing)))
        {
            if (refusal is null)
            {
                address.MissingSince = null;
                restored.Add(address);
            }
            else if (LeaseClock.Now - address.MissingSince!.Value >= LongestMissing)
            {
                address.Service?.Lost(refusal.Said, address.MissingSince.Value);
                address.MissingSince = LeaseClock.Now;
            }
        }

        AddressEvents.Emit(events, EventKind.AddressRestored, EventSeverity.Warning, restored.Select(a => a.Address));
        return restored;
    }

    private HashSet<string> ChangedLinks(Dictionary<string, Link> links)
    {
        var changed = links.Values.Where(link => link.Carrier && (_disturbed.Contains(link.Index) || HasChanged(link)))
            .Select(link => link.Name).ToHashSet(StringComparer.Ordinal);
        _links = links;
        _disturbed.Clear();
        return changed;

        bool HasChanged(Link link) => _links.TryGetValue(link.Name, out var before)
            && (!before.Carrier || before.Index != link.Index || !before.HardwareAddress.Equals(link.HardwareAddress));
    }

    private void KeepFromSource(List<HeldAddress> serving, SourceAddresses sources)
    {
        var flipped = serving.FindAll(a => a.IPv6 && a.Preferred != sources.IsNeededAsSource(a.Address));
        foreach (var address in flipped)
            address.Preferred = !address.Preferred;
        Write(flipped);
        // No traffic leaves through the device of a routed VIP, and the daemon would announce the temporary copy.
        var misplaced = serving.FindAll(a => !a.IPv6 && !RouteClaims.IsRouted(a.Address)
            && (sources.IsAhead(a.Address) || a.NoPrefixRoute != sources.IsCovered(a.Address)));
        foreach (var batch in misplaced.Chunk(AddressLifetimes.BatchLength).TakeWhile(_ => lease.Holds))
            AddAgain(batch, sources);
    }

    // Only adding an IPv4 address again moves it behind the others or changes its flags. A copy with another prefix length keeps it local
    // meanwhile: no packet is lost, and the kernel keeps the routes and NAT entries that name it.
    private void AddAgain(HeldAddress[] batch, SourceAddresses sources)
    {
        PausedUntil = LeaseClock.Now + RepairPause;
        var copies = Array.ConvertAll(batch, a =>
            new HeldAddress(new InterfaceAddress(a.Address.Interface, a.Address.Address, a.Address.PrefixLength == 32 ? 31 : 32))
            {
                NoPrefixRoute = true,
            });
        if (Write(copies).TrueForAll(refusal => refusal is null))
        {
            foreach (var (address, removal) in batch.Zip(kernel.Addresses.RemoveAll([.. batch.Select(a => a.Address)])))
            {
                if (removal.Refusal is null)
                    address.NoPrefixRoute = sources.IsCovered(address.Address);
            }

            Write(batch);
        }

        kernel.Addresses.RemoveAll([.. copies.Select(a => a.Address)]);
    }

    /// <summary>The answer is shorter than the list when the lease ended on the way.</summary>
    private List<KernelException?> Write(IReadOnlyList<HeldAddress> addresses)
    {
        var refusals = lifetimes.Write(addresses.TakeWhile(_ => lease.Holds));
        if (refusals.Find(refusal => refusal is not null) is { } first)
            LogRefused(log, first.Message);
        return refusals;
    }

    [LoggerMessage(LogLevel.Warning, "the kernel refused: {Refusal}")]
    private static partial void LogRefused(ILogger log, string refusal);
}
