using System.Globalization;
using System.Net;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Host.Vips;
using ClusterPortal.Agent.Host.Vips.Cloud;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Networking;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Inspection.Readiness;

/// <summary>Compares a draft with this host's interfaces, addresses and routes. Each method may throw a KernelException.</summary>
internal sealed class DraftNetwork(IKernel kernel, DraftCheck draft)
{
    public IEnumerable<DraftFinding> Interfaces()
    {
        var needs = draft.Groups.SelectMany(group => HostNeeds.Of(group.Group).Where(need => need.Address.Routed != true).Join(
            group.Changes, need => need.Address.Name, change => group.Group.Resources[change.Index].Name,
            (need, change) => (Address: need.Address with { VirtualMac = null }, need.Certain, At: PointerOf(group, change)),
            StringComparer.Ordinal)).ToList();
        foreach (var ((need, certain, at), place) in needs.Zip(ServiceAddresses.ResolveAll(needs.ConvertAll(n => n.Address), kernel)))
        {
            var effect = certain ? DraftEffect.Fails : DraftEffect.MayFail;
            if (HostNeeds.Trouble(place) is { } trouble)
                yield return new(at + "/interface", DraftFinding.InterfaceMissing, Sentence.Text(trouble), effect);
        }

        var links = kernel.Links.List();
        foreach (var need in draft.Needs)
        {
            if (Trouble(need, links) is { } trouble)
                yield return new(need.Pointer, CodeOf(need), Sentence.Text(trouble), DraftEffect.Fails);
        }
    }

    /// <summary>Neighbours ask for a VIP on the link of its network. With arp_ignore or IPv6, no other interface answers.</summary>
    public IEnumerable<DraftFinding> MisplacedVips()
    {
        var vips = Vips(_ => true).FindAll(vip => vip.Place.Link is { Name: not "lo" } && vip.Place.Resource.Routed != true);
        var own = vips.Count == 0 ? [] : kernel.Addresses.List();
        foreach (var (at, place) in vips)
        {
            var vip = place.Address!;
            var near = own.Where(one => !one.Address.Equals(vip.Address) && one.Network().Contains(vip.Address)).ToList();
            if (near.Count == 0 || near.Exists(one => one.Interface == vip.Interface))
                continue;
            Sentence detail = $"{vip.Interface} has no address in the network of {vip.Address}, while {near[0].Interface} has one, "
                + $"so clients may not reach the VIP";
            yield return new(at + "/interface", DraftFinding.InterfaceMissing, Sentence.Text(detail), DraftEffect.None);
        }
    }

    /// <summary>A VIP brings a route to its network, which takes those destinations from every wider route.</summary>
    public IEnumerable<DraftFinding> ShadowedRoutes()
    {
        var vips = Vips(change => change.NewNetwork).Where(vip => vip.Place.Link is not null)
            .Where(vip => vip.Place.Address!.PrefixLength < vip.Place.Address.Address.GetAddressBytes().Length * 8)
            .DistinctBy(vip => (vip.Place.Address!.Interface, vip.Place.Address.Network())).ToList();
        var routes = vips.Count == 0 ? [] : kernel.Routes.List();
        foreach (var (at, place) in vips)
        {
            var (name, network) = (place.Address!.Interface, place.Address.Network());
            if (VipNetworks.ShadowedBy(network, name, routes) is { } best)
            {
                yield return new(at + "/prefixLength", DraftFinding.RouteShadowed,
                    Sentence.Text($"{network} would count as directly connected to {name}, and no longer follow the route {best}"),
                    DraftEffect.None);
            }
        }
    }

    /// <param name="complete">False: there were more new VIPs than one probe takes.</param>
    public List<DraftFinding> TakenAddresses(AddressOwnership ownership, bool probes, out bool complete)
    {
        var vips = Vips(change => change.NewAddress);
        var foreign = vips.Count == 0 ? [] : ownership.Read().Foreign;
        var own = ForeignAddresses.Among(foreign, vips.Select(vip => vip.Place.Resource), kernel).ToLookup(a => a.Address);
        var inCloud = draft.Groups.SelectMany(one => AddressProbe.AsProbed(one.Group).Where(one.Group.IsInCloud)).ToHashSet();
        List<InterfaceAddress> asked = [.. vips.Where(vip => probes && vip.Place.State == LinkState.Up)
            .Where(vip => !inCloud.Contains(vip.Place.Resource))
            .Select(vip => vip.Place.Address!).Where(place => !own.Contains(place.Address))];
        var answers = AddressProbe.Run(kernel, asked, foreign);
        complete = asked.TrueForAll(answers.ContainsKey);
        var findings = new List<DraftFinding>();
        foreach (var (at, place) in vips)
        {
            var address = IPAddress.Parse(place.Resource.Address);
            if (own[address].FirstOrDefault() is { } here)
                Add(at, DraftFinding.AddressOwn, NewVips.IsOwn(address, here.Interface));
            else if (place.Address is not null && answers.GetValueOrDefault(place.Address) is { } hardware)
                Add(at, DraftFinding.AddressInUse, NewVips.IsInUse(address, hardware));
        }

        return findings;

        void Add(string at, string code, Sentence detail) =>
            findings.Add(new(at + "/address", code, Sentence.Text(detail), DraftEffect.Fails));
    }

    private static string CodeOf(DraftNeed need) =>
        need.Kind is DraftNeedKind.Port or DraftNeedKind.NewInterface ? DraftFinding.InUse : DraftFinding.InterfaceMissing;

    private static string PointerOf(DraftGroup group, DraftChange change) =>
        JsonPointer.Append(group.Pointer + "/resources", change.Index);

    private Sentence? Trouble(DraftNeed need, IReadOnlyList<Link> links) => need.Kind switch
    {
        DraftNeedKind.Interface =>
            AddressPlace.TroubleOf(need.Name, ServiceAddresses.StateOf(links.FirstOrDefault(l => l.Name == need.Name))),
        DraftNeedKind.NewInterface when links.Any(link => link.Name == need.Name && link.Lower == 0) => VirtualMacs.IsTaken(need.Name),
        DraftNeedKind.Port when ushort.TryParse(need.Name, CultureInfo.InvariantCulture, out var port) => ProbePort.Test(port),
        DraftNeedKind.Network when kernel.Addresses.InterfaceFor(IPAddress.Parse(need.Name)) is null =>
            (Sentence)$"no interface is on the network of {need.Name}",
        DraftNeedKind.Address when IPAddress.TryParse(need.Name.Split('%')[0], out var address)
            && !kernel.Addresses.List().Any(a => a.Address.Equals(address)) => (Sentence)$"no interface has the address {need.Name}",
        _ => null,
    };

    private List<(string At, ResolvedAddress Place)> Vips(Func<DraftChange, bool> wanted)
    {
        var groups = draft.Groups.Where(group => group.Changes.Any(wanted)).ToList();
        var places = ServiceAddresses.ResolveAhead([.. groups.SelectMany(group => AddressProbe.AsProbed(group.Group))], kernel);
        return [.. groups.SelectMany(group => group.Changes.Where(wanted)
                .Select(change => (At: PointerOf(group, change), group.Group.Resources[change.Index].Name)))
            .Join(places, vip => vip.Name, place => place.Resource.Name, (vip, place) => (vip.At, place), StringComparer.Ordinal)];
    }
}
