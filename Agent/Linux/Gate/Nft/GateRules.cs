using System.Net.Sockets;
using ClusterPortal.Agent.Linux.Netlink;

namespace ClusterPortal.Agent.Linux.Gate;

/// <summary>
/// The chains and rules. Their hooks belong to the IP and ARP stacks, so they cover every interface, present or future, and leave alone
/// what the host only routes or bridges. No chain is bound to a device, and every match is one that nft(8) prints and reads again:
/// a saved rule set has to load, also at boot. An accept ends this table's chain only.
/// </summary>
internal static class GateRules
{
    // linux/netfilter.h enum nf_inet_hooks, linux/netfilter_arp.h NF_ARP_OUT. Before conntrack and IPVS; after source NAT.
    private static readonly (uint, int) Prerouting = (0, -500);
    private static readonly (uint, int) Input = (1, -500);
    private static readonly (uint, int) Output = (3, -500);
    private static readonly (uint, int) Postrouting = (4, 500);
    private static readonly (uint, int) ArpOutput = (1, -500);

    // Prerouting and postrouting see NAT for the VIP, but also others' packets: there the VIP must be a local address.
    private static readonly HookChain[] Hooks =
    [
        new("prerouting", Prerouting, Incoming: true, LocalOnly: true),
        new("input", Input, Incoming: true, LocalOnly: false),
        new("output", Output, Incoming: false, LocalOnly: false),
        new("postrouting", Postrouting, Incoming: false, LocalOnly: true),
    ];

    // On Linux 6.1, a lookup that overlaps a renewal can miss both the old element and the new one. The same rule once more finds it.
    private const int LeaseLookups = 2;

    public delegate void Rule(NftExpressions rule);

    public static void Write(NftBatch batch, GateLayout layout)
    {
        foreach (var ip in GateTable.Versions)
        {
            WriteTo(batch, ip, layout);
            WriteFrom(batch, ip);
        }

        foreach (var hook in Hooks)
            WriteCheck(batch, hook.Check, hook.Incoming, hook.LocalOnly);
        WriteHooks(batch, layout);
        WriteArp(batch);
        if (layout.Ports.Count > 0)
            WritePorts(batch, layout.Ports);
    }

    /// <summary>The chains through which IP packets enter the table.</summary>
    public static void WriteHooks(NftBatch batch, GateLayout layout)
    {
        var patterns = GateTable.Versions.ToDictionary(ip => ip, ip => AddressPattern.Covering(
            layout.Vips.Keys.Where(vip => (vip.AddressFamily == AddressFamily.InterNetworkV6) == (ip == GateTable.V6))));
        foreach (var hook in Hooks)
            WriteHook(batch, patterns, hook);
    }

    /// <summary>The table flag "dormant" does the same, but then <c>nft -j list ruleset</c> of nftables 1.0.6 prints garbage.</summary>
    public static void DeleteHooks(NftBatch batch)
    {
        foreach (var hook in Hooks)
            batch.DeleteChain(NftFamily.Inet, hook.Name);
    }

    private static void WritePorts(NftBatch batch, IReadOnlyList<int> ports)
    {
        const string chain = "ports";
        const byte tcp = 6, destinationPort = 2;
        batch.Chain(NftFamily.Inet, chain, Input);
        for (var i = 0; i < LeaseLookups; i++)
            Add(batch, chain, NftConstants.Accept, rule => rule.MatchSet(PacketMeta.Family, GateTable.Lease));
        foreach (var port in ports)
        {
            Add(batch, chain, NftConstants.Drop, rule =>
            {
                rule.Match(PacketMeta.TransportProtocol, [tcp]);
                rule.Match(PacketHeader.Transport, destinationPort, [(byte)(port >> 8), (byte)port]);
            });
        }
    }

    // Every packet of the host runs these rules. They only sort out what the check would certainly accept.
    private static void WriteHook(NftBatch batch, Dictionary<IpVersion, List<AddressPattern>> patterns, HookChain hook)
    {
        batch.Chain(NftFamily.Inet, hook.Name, hook.Place);
        foreach (var ip in GateTable.Versions)
        {
            var lastWord = (hook.Incoming ? ip.Destination : ip.Source) + (uint)ip.Held.KeyLength - sizeof(uint);
            foreach (var pattern in patterns[ip])
            {
                Add(batch, NftFamily.Inet, hook.Name, rule =>
                {
                    rule.Match(lastWord, pattern);
                    rule.MatchOutsideSet(PacketMeta.Family, GateTable.AllOpen);
                    rule.Verdict(NftConstants.Goto, hook.Check);
                });
            }
        }
    }

    private static void WriteCheck(NftBatch batch, string chain, bool incoming, bool localOnly)
    {
        const uint loopback = 1; // LOOPBACK_IFINDEX
        batch.Chain(NftFamily.Inet, chain);
        foreach (var ip in GateTable.Versions)
            AcceptLeased(batch, chain, ip, incoming ? ip.Destination : ip.Source);
        Add(batch, chain, NftConstants.Accept,
            rule => rule.Match(incoming ? PacketMeta.In : PacketMeta.Out, BitConverter.GetBytes(loopback)));
        foreach (var ip in GateTable.Versions)
        {
            Add(batch, NftFamily.Inet, chain, rule =>
            {
                rule.MatchSet(ip, incoming ? ip.Destination : ip.Source, ip.Held);
                if (localOnly)
                    rule.MatchLocal(destination: incoming);
                rule.Verdict(NftConstants.Goto, incoming ? ip.To : ip.From);
            });
        }
    }

    private static void WriteTo(NftBatch batch, IpVersion ip, GateLayout layout)
    {
        const ushort ethernet = 1; // ARPHRD_ETHER
        const uint etherSource = 6;
        batch.Chain(NftFamily.Inet, ip.To);
        Add(batch, ip.To, NftConstants.Accept, rule =>
        {
            rule.MatchSet(ip, ip.Destination, ip.Served);
            rule.Match(PacketMeta.InType, BitConverter.GetBytes(ethernet));
            rule.MatchSet(PacketHeader.Link, etherSource, GateTable.Directors);
        });
        AcceptLeased(batch, ip.To, ip, ip.Destination);
        foreach (var name in layout.ServedInterfaces())
            Add(batch, ip.To, NftConstants.Drop, rule => rule.Match(PacketMeta.InName, Padded(name)));
        foreach (var name in layout.Inlets())
        {
            Add(batch, ip.To, NftConstants.Accept, rule =>
            {
                rule.MatchSet(ip, ip.Destination, ip.Routed);
                rule.Match(PacketMeta.InName, Padded(name));
            });
        }

        Add(batch, ip.To, NftConstants.Drop, rule => rule.MatchSet(ip, ip.Destination, ip.Routed));
        Add(batch, ip.To, NftConstants.Accept, rule => rule.MatchSet(ip, ip.Destination, ip.Served));
        Add(batch, ip.To, NftConstants.Drop, _ => { });
    }

    private static byte[] Padded(string name)
    {
        var padded = new byte[16]; // IFNAMSIZ
        System.Text.Encoding.UTF8.TryGetBytes(name, padded, out _);
        return padded;
    }

    private static void WriteFrom(NftBatch batch, IpVersion ip)
    {
        const byte icmpv6 = 58, solicitation = 135, advertisement = 136; // RFC 4861
        batch.Chain(NftFamily.Inet, ip.From);
        AcceptLeased(batch, ip.From, ip, ip.Source);
        foreach (var type in ip == GateTable.V6 ? [solicitation, advertisement] : Array.Empty<byte>())
        {
            Add(batch, ip.From, NftConstants.Drop, rule =>
            {
                rule.Match(PacketMeta.TransportProtocol, [icmpv6]);
                rule.Match(PacketHeader.Transport, 0, [type]);
            });
        }

        Add(batch, ip.From, NftConstants.Accept, rule => rule.MatchSet(ip, ip.Source, ip.Served));
        Add(batch, ip.From, NftConstants.Drop, _ => { });
    }

    // Replies and requests alike: either would teach the neighbours this host's MAC.
    private static void WriteArp(NftBatch batch)
    {
        const string chain = "output";
        const uint protocolType = 2, sender = 14; // RFC 826: ar$pro, ar$spa
        batch.Chain(NftFamily.Arp, chain, ArpOutput);
        for (var i = 0; i < LeaseLookups; i++)
        {
            Add(batch, NftFamily.Arp, chain, rule =>
            {
                rule.MatchSet(PacketHeader.Network, sender, GateTable.ArpOpen);
                rule.MatchSet(PacketHeader.Network, protocolType, GateTable.ArpLease);
                rule.Verdict(NftConstants.Accept);
            });
        }

        Add(batch, NftFamily.Arp, chain, rule =>
        {
            rule.MatchSet(PacketHeader.Network, sender, GateTable.ArpHeld);
            rule.Verdict(NftConstants.Drop);
        });
    }

    // A packet meets this rule twice before a drop (see LeaseLookups): in the hook's check, and in the chain for its direction.
    private static void AcceptLeased(NftBatch batch, string chain, IpVersion ip, uint offset) =>
        Add(batch, chain, NftConstants.Accept, rule =>
        {
            rule.MatchSet(ip, offset, ip.Open);
            rule.MatchSet(PacketMeta.Family, GateTable.Lease);
        });

    public static void Add(NftBatch batch, string chain, uint verdict, Rule matches) => Add(batch, NftFamily.Inet, chain, rule =>
    {
        matches(rule);
        rule.Verdict(verdict);
    });

    private static void Add(NftBatch batch, NftFamily family, string chain, Rule write)
    {
        using (batch.Begin(family, NftConstants.NewRule, NetlinkConstants.Create | NetlinkConstants.Append))
        {
            var writer = batch.Writer;
            writer.Put(NftConstants.RuleTable, batch.TableName);
            writer.Put(NftConstants.RuleChain, chain);
            using (writer.Nest(NftConstants.RuleExpressions))
                write(new NftExpressions(writer));
        }
    }

    private sealed record HookChain(string Name, (uint, int) Place, bool Incoming, bool LocalOnly)
    {
        public string Check => Name + "_check";
    }
}
