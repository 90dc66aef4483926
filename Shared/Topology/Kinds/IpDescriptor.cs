using System.Buffers.Binary;
using System.Globalization;
using System.Net;
using ClusterPortal.Shared.Topology.Rules;

namespace ClusterPortal.Shared.Topology.Kinds;

internal sealed class IpDescriptor : ResourceDescriptor<IpResource>
{
    public override Dictionary<string, string> Fields => new(StringComparer.Ordinal)
    {
        ["IpResource.address"] = "The VIP: an IPv4 or IPv6 address without a prefix length.",
        ["IpResource.prefixLength"] = "The prefix length. Default: 32 or 128.",
        ["IpResource.interface"] = "The interface for the VIP. Default: the one whose connected network contains it.",
        ["IpResource.label"] = "An address label, such as eth0:0.",
        ["IpResource.broadcast"] = "For IPv4: the broadcast address.",
        ["IpResource.arpBurst"] = "The number of gratuitous ARP or unsolicited neighbour advertisements after a failover.",
        ["IpResource.routed"] = "Announce the VIP through the routing daemon instead of ARP, so that it can move between networks.",
        ["IpResource.attach"] = "A program and its arguments, which make a cloud deliver the VIP to the owner.",
        ["IpResource.virtualMac"] = "A MAC address that moves with an IPv4 VIP, for routers that ignore gratuitous ARP.",
        ["IpResource.trackCarrier"] = "When false, the group may run where the interface has no carrier. Default: true.",
        ["VirtualMac.address"] = "A unicast MAC address that is unique in the network, such as 00:00:5e:00:01:33.",
        ["VirtualMac.device"] = "The name of the macvlan device that the agent creates, such as vrrp.51.",
    };

    protected override ResourceTraits Traits(IpResource ip) => ResourceTraits.NetworkOnly;

    protected override void Check(IpResource ip, ClusterTopology topology, string at, Findings findings)
    {
        if (ip is { OnEveryMember: true, Routed: not true })
            findings.Error(at + "/clone", "clone-address", $"A VIP cannot be cloned: every member would answer for it at once.");
        Names.Interface(ip.Interface, at + "/interface", findings);
        if (ip.Label is { Length: 0 or > 15 })
            findings.Error(at + "/label", "label-form", $"A label has 1 to 15 characters, e.g. eth0:0.");
        findings.Range(at + "/arpBurst", ip.ArpBurst, 1, 60);
        BgpRules.Check(ip, topology, at, findings);
        if (ip.Address.Split('/', 2) is [var bare, _] && AddressForm.Parse(bare) is not null)
        {
            findings.Error(at + "/address", "not-an-address", $"Write {bare} as the address, and its prefix length in prefixLength.");
            return;
        }

        if (AddressForm.Check(ip.Address, at + "/address", findings) is not { } address)
            return;
        if (IPAddress.IsLoopback(address) || Multicasting.IsGroup(address)
            || address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any))
            findings.Error(at + "/address", "not-a-host-address", $"{ip.Address} is not a valid host address.");
        if (ip.PrefixLength is { } prefix)
            findings.Range(at + "/prefixLength", prefix, 1, AddressForm.IsIpv6(address) ? 128 : 32);
        if (IsEdgeOfNetwork(address, ip.PrefixLength))
            findings.Warning(at + "/address", "not-a-host-address",
                $"{ip.Address} is the network or broadcast address of its /{ip.PrefixLength}. Clients there may not reach it.");
        if (ip.Broadcast is not null && AddressForm.Check(ip.Broadcast, at + "/broadcast", findings) is not null
            && AddressForm.IsIpv6(address))
            findings.Error(at + "/broadcast", "no-broadcast", $"IPv6 has no broadcast.");
    }

    /// <summary>In a /31, both addresses belong to hosts (RFC 3021).</summary>
    private static bool IsEdgeOfNetwork(IPAddress address, int? prefixLength)
    {
        if (AddressForm.IsIpv6(address) || prefixLength is not (>= 1 and <= 30))
            return false;
        var hostMask = uint.MaxValue >> prefixLength.Value;
        var host = BinaryPrimitives.ReadUInt32BigEndian(address.GetAddressBytes()) & hostMask;
        return host == 0 || host == hostMask;
    }

    protected override IpResource WithSecrets(IpResource ip, SecretPlaces.Fields secrets) =>
        ip.Attach is { } command ? ip with { Attach = secrets.Arguments(command, "attach") } : ip;

    protected override IpResource WithInterfaces(IpResource ip, InterfaceNames names) =>
        ip with { Interface = names.Of(ip.Interface), Label = names.Label(ip.Label) };

    protected override ManualStep? Start(IpResource ip) =>
        new($"RTM_NEWADDR {ip.Address}",
            ["ip", "address", "add", .. Address(ip), .. Option("broadcast", ip.Broadcast), .. Option("label", ip.Label)]);

    protected override ManualStep? Stop(IpResource ip) => new($"RTM_DELADDR {ip.Address}", ["ip", "address", "del", .. Address(ip)]);

    private static string[] Address(IpResource ip)
    {
        var prefix = ip.PrefixLength ?? (ip.Address.Contains(':', StringComparison.Ordinal) ? 128 : 32);
        return [string.Create(CultureInfo.InvariantCulture, $"{ip.Address}/{prefix}"), .. Option("dev", ip.Device)];
    }
}
