namespace ClusterPortal.Agent.Linux.Gate;

/// <summary>NFPROTO_* of linux/netfilter.h.</summary>
internal enum NftFamily : byte
{
    Inet = 1,
    Arp = 3,
    Netdev = 5,
}

/// <summary>A set of one of the tables.</summary>
/// <param name="Id">Names it within a batch (NFTA_SET_ID).</param>
/// <param name="KeyType">The number by which nft(8) knows how to print it: its datatype TYPE_IPADDR, TYPE_IP6ADDR and so on.</param>
internal sealed record NftSet(NftFamily Family, string Name, uint Id, uint KeyType, int KeyLength, bool Timeout = false);

/// <summary>The sets, chains and header offsets for one version of IP.</summary>
/// <param name="Protocol">NFPROTO_IPV4 or NFPROTO_IPV6.</param>
internal sealed record IpVersion(
    byte Protocol, uint Source, uint Destination, string To, string From, NftSet Held, NftSet Open, NftSet Served, NftSet Routed);

/// <summary>What the tables <c>inet clusterportal</c> and <c>arp clusterportal</c> are made of.</summary>
internal static class GateTable
{
    public const string Name = "clusterportal";

    public static readonly IpVersion V4 =
        new(2, Source: 12, Destination: 16, "to4", "from4", Four("held4", 1), Four("open4", 2), Four("served4", 3), Four("routed4", 12));
    public static readonly IpVersion V6 =
        new(10, Source: 8, Destination: 24, "to6", "from6", Six("held6", 4), Six("open6", 5), Six("served6", 6), Six("routed6", 13));
    public static readonly NftSet Directors = new(NftFamily.Inet, "directors", 7, KeyType: 9, KeyLength: 6);
    public static readonly NftSet ArpHeld = Four("held4", 8) with { Family = NftFamily.Arp };
    public static readonly NftSet ArpOpen = Four("open4", 9) with { Family = NftFamily.Arp };

    // While the lease lasts, these hold the protocols that VIPs may use: three elements to renew, however many VIPs are open.
    public static readonly NftSet Lease = new(NftFamily.Inet, "lease", 10, KeyType: 2, KeyLength: 1, Timeout: true);
    public static readonly NftSet ArpLease = new(NftFamily.Arp, "lease", 11, KeyType: 10, KeyLength: 2, Timeout: true);

    /// <summary>A copy of <see cref="Lease"/> while every VIP is open, else empty. Packets skip the check while it lasts.</summary>
    public static readonly NftSet AllOpen = Lease with { Name = "all_open", Id = 14 };

    public static readonly IpVersion[] Versions = [V4, V6];
    public static readonly NftSet[] OpenSets = [V4.Open, V6.Open, ArpOpen];
    public static readonly NftSet[] HeldSets = [V4.Held, V6.Held, ArpHeld];
    public static readonly NftSet[] Sets =
        [.. HeldSets, .. OpenSets, V4.Served, V6.Served, V4.Routed, V6.Routed, Directors, Lease, ArpLease, AllOpen];

    private static NftSet Four(string name, uint id) => new(NftFamily.Inet, name, id, KeyType: 7, KeyLength: 4);

    private static NftSet Six(string name, uint id) => new(NftFamily.Inet, name, id, KeyType: 8, KeyLength: 16);
}
