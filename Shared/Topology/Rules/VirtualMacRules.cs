using System.Net.NetworkInformation;

namespace ClusterPortal.Shared.Topology.Rules;

/// <summary>A MAC address can be on one node only, so its VIPs must move together.</summary>
internal static class VirtualMacRules
{
    public static void Check(ClusterTopology topology, Findings findings)
    {
        var uses = new Dictionary<string, (string Group, string Device, string Wire)>(StringComparer.Ordinal);
        foreach (var (i, group) in topology.Groups.Index())
        {
            foreach (var (j, resource) in group.Resources.Index())
            {
                if (resource is not IpResource { VirtualMac: { } mac } vip)
                    continue;
                var at = $"/groups/{i}/resources/{j}/virtualMac";
                Check(vip, mac, at, findings);
                var use = (group.Name, mac.Device, Wire: $"{vip.Interface} {mac.Address.ToUpperInvariant()}");
                if (new[] { use.Device, use.Wire }.FirstOrDefault(key => !uses.TryAdd(key, use) && uses[key] != use) is { } taken)
                {
                    findings.Error(at, "duplicate-virtual-mac",
                        $"The group {uses[taken].Group} uses this MAC address or device differently. "
                        + $"VIPs that share one need the same group, interface, MAC address and device.");
                }
            }
        }
    }

    private static void Check(IpResource vip, VirtualMac mac, string at, Findings findings)
    {
        Names.Interface(mac.Device, at + "/device", findings);
        if (mac.Address.Split(':').Length != 6 || !PhysicalAddress.TryParse(mac.Address, out var parsed)
            || parsed.GetAddressBytes() is not { Length: 6 } bytes || (bytes[0] & 1) != 0 || Array.TrueForAll(bytes, part => part == 0))
            findings.Error(at + "/address", "mac-form", $"Give a unicast MAC address, such as 00:00:5e:00:01:33.");
        if (vip.Interface is null || vip.Interface == mac.Device)
            findings.Error(at, "virtual-mac-interface", $"A virtual MAC needs the VIP's interface, and another name for its own device.");
        if (vip.Address.Contains(':', StringComparison.Ordinal))
        {
            findings.Error(at, "virtual-mac-ipv6",
                $"An IPv6 VIP cannot have a virtual MAC: multicast reports from other nodes would draw its traffic. Remove virtualMac.");
        }
    }
}
