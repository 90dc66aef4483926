using System.Globalization;
using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Keepalived;

/// <summary>
/// Reads use_vmac and use_ipvlan. A virtual MAC keeps keepalived's device name, so that firewall rules and a take-over find it.
/// </summary>
internal static class KeepalivedVirtualMac
{
    /// <summary>False: the VIPs stay on the underlying interface, which then also stands for the device's name.</summary>
    public static bool Apply(VrrpInstance instance, Statement statement)
    {
        if (instance.Interface is not { } parent)
            return false;
        var words = Enumerable.Range(1, statement.Words.Count - 1).Select(statement.Word).OfType<string>().ToList();
        var device = words.Find(word => word is not ("name" or "netlink_notify_msg") && KeepalivedValues.IsInterface(word))
            ?? DefaultName(instance);
        var covered = instance.Resources.Index().Where(r => r.Item.Resource is IpResource { VirtualMac: null } vip
            && !vip.Address.Contains(':', StringComparison.Ordinal) && (vip.Interface == parent || vip.Interface == device)).ToList();
        if (statement.Name != "use_vmac" || instance.IsIpv6 || instance.RouterId is not { } id || covered.Count == 0)
        {
            instance.File.VirtualInterfaces.TryAdd(device, parent);
            return false;
        }

        var mac = new VirtualMac { Address = AddressOf(words, id), Device = device };
        instance.File.VirtualInterfaces[device] = device;
        foreach (var (i, (resource, entry)) in covered)
            instance.Resources[i] = ((IpResource)resource with { Interface = parent, VirtualMac = mac }, entry);
        statement.Line.Applied($"The IPv4 VIPs on {parent} have the virtual MAC address {mac.Address}, on the device {device}.");
        return true;
    }

    /// <summary>The router ID completes an address of five octets.</summary>
    private static string AddressOf(List<string> words, int id) =>
        words.Find(word => word.Contains(':', StringComparison.Ordinal))?.TrimEnd(':').Split(':') is { } octets
            ? string.Join(':',
                octets.Append(id.ToString("x", CultureInfo.InvariantCulture)).Take(6).Select(octet => octet.PadLeft(2, '0')))
            : VirtualMac.OfRouter(id);

    /// <summary>vrrp.51, then vrrp1.51 for the next instance with that router ID.</summary>
    private static string DefaultName(VrrpInstance instance) => Enumerable.Range(0, instance.File.VirtualInterfaces.Count + 1)
        .Select(n => FormattableString.Invariant($"{instance.File.Globals.VmacPrefix}{n:#}.{instance.RouterId}"))
        .First(name => !instance.File.VirtualInterfaces.ContainsKey(name));
}
