using static ClusterPortal.Agent.Linux.Gate.BpfRegister;
using static ClusterPortal.Agent.Linux.Gate.BpfTest;
using static ClusterPortal.Agent.Linux.Gate.BpfWidth;

namespace ClusterPortal.Agent.Linux.Gate;

/// <summary>The descriptors of the maps that the programs read.</summary>
/// <param name="Links">The indices of the host's interfaces.</param>
internal readonly record struct GateMaps(int Vips, int Deadline, int Links);

/// <summary>
/// The two eBPF programs. Both look a packet's address up in the map of VIPs, and pass the packet unless the VIP is closed or the lease
/// is over. They cannot ask whether an address is still set on the host: they assume so for the linger time after a
/// lease ran out, and drop routed packets during that time only.
/// </summary>
/// <remarks>R6: the packet. R7: the VIP's flags. R9: the index of the VIP's own interface.</remarks>
internal sealed class GatePrograms
{
    /// <summary>An IPv6 address; an IPv4 address as ::ffff:a.b.c.d; a director's MAC after <see cref="DirectorMark"/> and zeros.</summary>
    public const int KeyLength = 16;
    public const byte DirectorMark = 0xff; // multicast, which no VIP is

    // The low half of a map value; the high half is the index of the VIP's interface.
    public const int Open = 1;
    public const int Served = 2;

    /// <summary>The index is that of <see cref="FilteredVip.Inlet"/> instead.</summary>
    public const int Routed = 8;

    /// <summary>In the deadline's map value the linger time follows the end of the lease, both in nanoseconds.</summary>
    public const short LingerOffset = sizeof(long);

    /// <summary>Then come the 32-bit <see cref="VipCounters"/>.</summary>
    public const short CountersOffset = 2 * sizeof(long);

    private const int Lingering = 4;

    /// <summary>TC_ACT_UNSPEC and TCX_NEXT: other programs still see the packet.</summary>
    private const int Next = -1;

    // linux/bpf.h: struct __sk_buff, helper functions, BPF_HDR_START_*
    private const short PacketType = 4;
    private const short Protocol = 16;
    private const short ArrivedOn = 36;
    private const short Interface = 40;
    private const short Data = 76;
    private const short DataEnd = 80;
    private const int MapLookup = 1;
    private const int LoadBytesRelative = 68;
    private const int BootTime = 125;
    private const int LinkHeader = 0;
    private const int NetworkHeader = 1;

    private const int ForThisHost = 0; // linux/if_packet.h PACKET_HOST
    private const int ForOtherHost = 3; // PACKET_OTHERHOST

    private const short EtherTypeOffset = 12;
    private const int EthernetHeader = 14;

    // EtherTypes in network order.
    private const int IPv4 = 0x0008;
    private const int Arp = 0x0608;
    private const int IPv6 = 0xdd86;

    // On the stack.
    private const short Key = -KeyLength;
    private const short Scratch = -24;

    private const string Pass = "pass";
    private const string Drop = "drop";

    private readonly BpfAssembler _code = new();
    private readonly GateMaps _maps;
    private readonly bool _ethernet;

    private GatePrograms(GateMaps maps, bool ethernet)
    {
        _maps = maps;
        _ethernet = ethernet;
        _code.Move(R6, R1);
        ClearKey();
    }

    /// <summary>Drops packets to a closed VIP that arrive on its own interface, except what directors send to a real server.</summary>
    /// <param name="ethernet">The program is for Ethernet devices only, and reads addresses straight from the frame.</param>
    public static ulong[] Ingress(GateMaps maps, bool ethernet) => new GatePrograms(maps, ethernet).WriteIngress();

    /// <summary>Drops what the host sends from a closed VIP, ARP and ND included, except a real server's replies.</summary>
    public static ulong[] Egress(GateMaps maps, bool ethernet) => new GatePrograms(maps, ethernet).WriteEgress();

    private ulong[] WriteIngress()
    {
        _code.Load(Four, R0, R6, PacketType);
        _code.JumpIf(R0, Equal, ForOtherHost, Pass);
        _code.Load(Four, R0, R6, Protocol);
        _code.JumpIf(R0, Equal, IPv6, "ipv6");
        _code.JumpIf(R0, NotEqual, IPv4, Pass);
        ReadIPv4(offset: 16);
        _code.Jump("lookup");
        _code.Label("ipv6");
        ReadAddress(offset: 24, KeyLength);
        _code.Label("lookup");
        PassUnlessClosed();

        _code.Load(Four, R0, R6, Interface);
        _code.JumpIf(R7, AnyBit, Served, "served");
        _code.JumpIf(R0, Equal, R9, Drop);
        _code.JumpIf(R7, AnyBit, Lingering, Drop);
        _code.Jump(Pass);

        _code.Label("served");
        _code.JumpIf(R7, AnyBit, Routed, "routed");
        _code.JumpIf(R0, NotEqual, R9, Pass);
        _code.Jump("director");
        _code.Label("routed");
        _code.JumpIf(R0, Equal, R9, Pass);
        _code.Label("director");
        ClearKey();
        _code.Store(One, Frame, Key, DirectorMark);
        Read(LinkHeader, offset: 6, to: -6, length: 6);
        LookUp();
        _code.JumpIf(R0, Equal, 0, Drop);
        return Verdicts();
    }

    private ulong[] WriteEgress()
    {
        ReadSender();
        PassUnlessClosed();
        JumpUnlessArpOrNd("data");
        _code.Load(Four, R0, R6, ArrivedOn);
        _code.JumpIf(R0, Equal, 0, Drop);
        _code.Jump(Pass); // the owner's ARP or ND, bridged

        _code.Label("data");
        _code.JumpIf(R7, AnyBit, Served, Pass);
        _code.Load(Four, R0, R6, ArrivedOn);
        _code.JumpIf(R0, Equal, 0, Drop);
        _code.Load(Four, R0, R6, PacketType);
        _code.JumpIf(R0, NotEqual, ForThisHost, Pass); // bridged
        _code.JumpIf(R7, AnyBit, Lingering, Drop); // routed, perhaps with NAT to the VIP
        return Verdicts();
    }

    private void ReadSender()
    {
        _code.Load(Four, R0, R6, Protocol);
        _code.JumpIf(R0, Equal, IPv6, "ipv6");
        _code.JumpIf(R0, Equal, Arp, "arp");
        _code.JumpIf(R0, NotEqual, IPv4, Pass);
        ReadIPv4(offset: 12);
        _code.Jump("read");

        _code.Label("arp");
        ReadIPv4(offset: 14);
        _code.Jump("read");

        _code.Label("ipv6");
        ReadAddress(offset: 8, KeyLength);
        _code.Label("read");
    }

    private void JumpUnlessArpOrNd(string label)
    {
        const int icmpv6 = 58, solicitation = 135, advertisement = 136; // RFC 4861
        _code.Load(Four, R0, R6, Protocol);
        _code.JumpIf(R0, Equal, Arp, "claim");
        _code.JumpIf(R0, NotEqual, IPv6, label);
        ReadByte(offset: 6);
        _code.JumpIf(R0, NotEqual, icmpv6, label);
        ReadByte(offset: 40);
        _code.JumpIf(R0, Equal, solicitation, "claim");
        _code.JumpIf(R0, NotEqual, advertisement, label);
        _code.Label("claim");
    }

    private void PassByCounter()
    {
        _code.Load(Two, R0, Frame, -2);
        _code.FromNetworkOrder(R0, bits: 16);
        _code.And(R0, VipCounters.Count - 1);
        _code.Multiply(R0, sizeof(int));
        _code.MoveMapValue(R1, _maps.Deadline);
        _code.Add(R1, R0);
        _code.Load(Four, R0, R1, CountersOffset);
        _code.JumpIf(R0, Equal, 0, Pass);
        _code.JumpIf(R0, AtLeast, VipCounters.ClosedWeight, "undecided");
        PassIfLeased();
        _code.Label("undecided");
    }

    /// <summary>Leaves the time in R0 and the end of the lease in R1.</summary>
    private void PassIfLeased()
    {
        _code.Call(BootTime);
        _code.MoveMapValue(R1, _maps.Deadline);
        _code.Load(Eight, R1, R1, 0);
        _code.JumpIf(R0, Less, R1, Pass);
    }

    private void PassUnlessClosed()
    {
        PassByCounter();
        LookUp();
        _code.JumpIf(R0, Equal, 0, Pass);
        _code.Load(Four, R7, R0, 0);
        _code.Load(Four, R9, R0, 4);
        _code.JumpIf(R7, AnyBit, Open, "open");
        _code.Jump("closed");

        _code.Label("open");
        PassIfLeased();
        _code.Subtract(R0, R1);
        _code.MoveMapValue(R1, _maps.Deadline);
        _code.Load(Eight, R1, R1, LingerOffset);
        _code.JumpIf(R0, AtLeast, R1, "closed");
        _code.Or(R7, Lingering);
        _code.Label("closed");
    }

    private void ClearKey()
    {
        _code.Store(Eight, Frame, Key, 0);
        _code.Store(Eight, Frame, Key + 8, 0);
    }

    private void LookUp()
    {
        _code.MoveMap(R1, _maps.Vips);
        _code.Move(R2, Frame);
        _code.Add(R2, Key);
        _code.Call(MapLookup);
    }

    private void ReadIPv4(int offset)
    {
        _code.Store(Two, Frame, -6, 0xffff);
        ReadAddress(offset, length: 4);
    }

    /// <summary>Fills the end of the key. The helper is left for frames with a VLAN tag or with headers outside the linear data.</summary>
    private void ReadAddress(int offset, int length)
    {
        var (byHelper, done) = ($"helper {offset}", $"address {offset}");
        if (_ethernet)
        {
            _code.Load(Four, R1, R6, Data);
            _code.Load(Four, R2, R6, DataEnd);
            _code.Move(R0, R1);
            _code.Add(R0, EthernetHeader + offset + length);
            _code.JumpIf(R0, Greater, R2, byHelper);
            _code.Load(Two, R0, R1, EtherTypeOffset);
            _code.Load(Four, R2, R6, Protocol);
            _code.JumpIf(R0, NotEqual, R2, byHelper);
            for (var at = 0; at < length; at += sizeof(uint))
            {
                _code.Load(Four, R0, R1, (short)(EthernetHeader + offset + at));
                _code.Store(Four, Frame, (short)(at - length), R0);
            }

            _code.Jump(done);
        }

        _code.Label(byHelper);
        Read(NetworkHeader, offset, (short)-length, length);
        _code.Label(done);
    }

    private void ReadByte(int offset)
    {
        Read(NetworkHeader, offset, Scratch, length: 1);
        _code.Load(One, R0, Frame, Scratch);
    }

    // Of a packet that is too short the helper gives zeros, which match nothing.
    private void Read(int header, int offset, short to, int length)
    {
        _code.Move(R1, R6);
        _code.Move(R2, offset);
        _code.Move(R3, Frame);
        _code.Add(R3, to);
        _code.Move(R4, length);
        _code.Move(R5, header);
        _code.Call(LoadBytesRelative);
    }

    // A tcx program moves with its interface into another network namespace, such as a container's, where no agent can remove it.
    private void PassUnlessInterfaceIsCovered()
    {
        _code.Load(Four, R0, R6, Interface);
        _code.Store(Four, Frame, Scratch, R0);
        _code.MoveMap(R1, _maps.Links);
        _code.Move(R2, Frame);
        _code.Add(R2, Scratch);
        _code.Call(MapLookup);
        _code.JumpIf(R0, NotEqual, 0, "covered");
        _code.Return(Next);
        _code.Label("covered");
    }

    private ulong[] Verdicts()
    {
        _code.Label(Pass);
        _code.Return(Next);
        _code.Label(Drop);
        PassUnlessInterfaceIsCovered();
        _code.Return(2); // TC_ACT_SHOT
        return _code.Finish();
    }
}
