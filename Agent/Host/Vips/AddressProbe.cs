using System.Net;
using System.Net.NetworkInformation;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Agent.Linux.Processes;
using ClusterPortal.Shared.Networking;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Vips;

/// <summary>
/// Finds out whether other hosts use addresses, by ARP probes (RFC 5227 §2.1.1) and duplicate address detection (RFC 4862 §5.4.2).
/// Neither names a sender address, so no neighbour cache changes.
/// </summary>
internal static class AddressProbe
{
    public const int MostAddresses = 1_024;
    public const int MostInterfaces = 32;

    /// <summary>A second probe covers a lost frame and a late answer.</summary>
    private const int Rounds = 2;

    private static readonly TimeSpan AnswerWait = TimeSpan.FromMilliseconds(100);

    /// <summary>Takes 0.2 s, and about 0.6 s for the most addresses. Those beyond the limits are missing from the result.</summary>
    /// <param name="own">The host's addresses that no agent added.</param>
    /// <returns>The MAC addresses that answered for each address; null: none.</returns>
    public static Dictionary<InterfaceAddress, string?> Run(
        IKernel kernel, IEnumerable<InterfaceAddress> addresses, IReadOnlyList<InterfaceAddress> own)
    {
        var links = addresses.Distinct().Take(MostAddresses).GroupBy(a => a.Interface, StringComparer.Ordinal).Take(MostInterfaces)
            .Select(same => (Addresses: same, Answers: Threads.Call(
                "address probe", () => OnLink(kernel, same.Key, [.. same.Select(a => a.Address)], own))))
            .ToList();
        return links.SelectMany(link => link.Addresses, (link, address) => (address, link.Answers))
            .ToDictionary(one => one.address, one => one.Answers.Result.GetValueOrDefault(one.address.Address));
    }

    /// <summary>A probe from a virtual MAC would draw the owner's traffic, so it is sent from the parent interface.</summary>
    public static IEnumerable<IpResource> AsProbed(Group group) =>
        group.Resources.OfType<IpResource>().Select(vip => vip with { VirtualMac = null });

    public static string Describe(IEnumerable<PhysicalAddress> hardware) => string.Join(", ", hardware
        .Select(one => string.Join(':', one.GetAddressBytes().Select(b => b.ToString("x2", null)))).Order(StringComparer.Ordinal));

    private static Dictionary<IPAddress, string> OnLink(
        IKernel kernel, string name, List<IPAddress> addresses, IReadOnlyList<InterfaceAddress> own)
    {
        if (name == BgpRouting.RouteDevice)
            return []; // it has no neighbours to ask
        // A host that also answers for this node's own address is a proxy, and its answers prove nothing.
        List<IPAddress> controls = [.. own.Where(a => a.Interface == name && !a.Address.IsIPv6LinkLocal).Select(a => a.Address)
            .Except(addresses).Where(a => addresses.Exists(asked => asked.AddressFamily == a.AddressFamily))
            .DistinctBy(a => a.AddressFamily)];
        var (claims, proxies) = (new Dictionary<IPAddress, PhysicalAddress[]>(), new HashSet<PhysicalAddress>());
        try
        {
            for (var round = 0; round < Rounds && claims.Count < addresses.Count; round++)
            {
                var answers = kernel.Announcer.WhoHas(name, [.. controls, .. addresses.Where(a => !claims.ContainsKey(a))], AnswerWait);
                proxies.UnionWith(controls.SelectMany(control => answers[control]));
                foreach (var answer in answers.Where(a => !controls.Contains(a.Key)))
                    claims[answer.Key] = [.. answer];
            }
        }
        catch (KernelException)
        {
            // The link has just gone, or carries no ARP. Neither shows that an address is in use.
        }

        return claims.Where(claim => !proxies.IsSupersetOf(claim.Value))
            .ToDictionary(claim => claim.Key, claim => Describe(claim.Value.Except(proxies)));
    }
}
