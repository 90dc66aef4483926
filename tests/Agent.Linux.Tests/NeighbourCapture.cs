using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;

namespace ClusterPortal.Agent.Linux.Tests;

/// <summary>The ARP and neighbour discovery frames that arrive at the client, each split into its fields.</summary>
internal sealed class NeighbourCapture : IDisposable
{
    public const string ArpRequest = "0001";
    public const string ArpReply = "0002";
    public const string Solicitation = "87";
    public const string Advertisement = "88";

    private const ushort AnyProtocol = 3; // ETH_P_ALL

    private static readonly (string Name, int Length)[] Ethernet = [("frame destination", 6), ("frame source", 6), ("frame type", 2)];

    private static readonly (string Name, int Length)[] Arp =
    [
        ("hardware type", 2), ("protocol type", 2), ("address lengths", 2), ("kind", 2),
        ("sender hardware", 6), ("sender", 4), ("target hardware", 6), ("target", 4),
    ];

    private static readonly (string Name, int Length)[] Discovery =
    [
        ("version, class and flow", 4), ("length", 2), ("next header", 1), ("hop limit", 1), ("source", 16), ("destination", 16),
        ("kind", 1), ("code", 1), ("checksum", 2), ("flags", 4), ("target", 16),
    ];

    private readonly Socket _socket;
    private readonly List<SortedDictionary<string, string>> _frames = [];

    public NeighbourCapture(TwoHosts hosts, string device)
    {
        var index = int.Parse(Tool.InNamespace(hosts.ClientName, $"cat /sys/class/net/{device}/ifindex"), null);
        _socket = hosts.Client.Run(() => new Socket(AddressFamily.Packet, SocketType.Raw, ProtocolType.Unspecified));
        _socket.Bind(new PacketEndPoint(AnyProtocol, index));
    }

    /// <summary>Waits for the first frame of this kind about the address. Values are in hexadecimal.</summary>
    public SortedDictionary<string, string> First(string kind, IPAddress target)
    {
        var wanted = Convert.ToHexStringLower(target.GetAddressBytes());
        SortedDictionary<string, string>? found = null;
        Wait.Until(() => (found = All().Find(frame => frame["kind"] == kind && frame["target"] == wanted)) is not null,
            $"a frame of the kind {kind} about {target} arrives");
        return found!;
    }

    public List<SortedDictionary<string, string>> All()
    {
        var buffer = new byte[2_048];
        while (_socket.Poll(0, SelectMode.SelectRead))
        {
            var frame = buffer.AsSpan(0, _socket.Receive(buffer));
            var type = BinaryPrimitives.ReadUInt16BigEndian(frame[12..]);
            if (type == 0x0806)
                _frames.Add(Split(frame, Arp));
            else if (type == 0x86dd && frame.Length >= 78 && frame[20] == 58 && frame[54] is 135 or 136)
                _frames.Add(Split(frame, Discovery));
        }

        return _frames;
    }

    public void Dispose() => _socket.Dispose();

    private static SortedDictionary<string, string> Split(ReadOnlySpan<byte> frame, (string Name, int Length)[] layout)
    {
        var fields = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var (name, length) in Ethernet.Concat(layout))
        {
            fields[name] = Convert.ToHexStringLower(frame[..length]);
            frame = frame[length..];
        }

        fields["rest"] = Convert.ToHexStringLower(frame);
        return fields;
    }
}
