using System.Diagnostics;
using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;

namespace ClusterPortal.Tests.Support;

/// <summary>Asks all hosts by ARP who has an address, and each of them alone to echo a packet that is sent to it. Takes only answers to the question asked last.</summary>
internal sealed class VipQuestion : IDisposable
{
    private const ushort AnyEtherType = 3; // linux/if_ether.h ETH_P_ALL

    private readonly PhysicalAddress _own;
    private readonly IPAddress _ownAddress;
    private readonly IPAddress _wanted;
    private readonly IReadOnlyList<PhysicalAddress> _hosts;
    private readonly Socket _socket;
    private readonly byte[] _frame = new byte[2048];
    private ushort _question;

    /// <summary>For eth0 of the calling thread's network namespace.</summary>
    public VipQuestion(IPAddress wanted, IReadOnlyList<PhysicalAddress> hosts)
    {
        (_wanted, _hosts) = (wanted, hosts);
        var network = NetworkInterface.GetAllNetworkInterfaces().First(n => n.Name == "eth0");
        _own = network.GetPhysicalAddress();
        _ownAddress = network.GetIPProperties().UnicastAddresses.First(a => a.Address.AddressFamily == AddressFamily.InterNetwork).Address;
        // packet(7) wants the protocol in network byte order already in socket(2).
        _socket = new Socket(AddressFamily.Packet, SocketType.Raw, (ProtocolType)IPAddress.HostToNetworkOrder((short)AnyEtherType));
        _socket.Bind(new PacketEndPoint(AnyEtherType, network.GetIPProperties().GetIPv4Properties().Index));
    }

    /// <summary>Who answers within the time.</summary>
    public HashSet<PhysicalAddress> Ask(TimeSpan window)
    {
        _question++;
        // In the name of another asker each time: a late answer to the question before is none to this one.
        var asker = new IPAddress([10, 88, 0, (byte)(100 + (_question % 100))]);
        _socket.Send(ArpFrame.Ask(_own, asker, _wanted));
        foreach (var host in _hosts)
            _socket.Send(EchoFrame.Ask(_own, host, _ownAddress, _wanted, _question));
        var answers = new HashSet<PhysicalAddress>();
        var asked = Stopwatch.StartNew();
        while (window - asked.Elapsed is var left && left > TimeSpan.Zero && _socket.Poll(left, SelectMode.SelectRead))
        {
            var frame = _frame.AsSpan(0, _socket.Receive(_frame));
            if ((ArpFrame.AnswerFor(frame, _wanted, asker) ?? EchoFrame.AnswerFor(frame, _wanted, _question)) is { } answer)
                answers.Add(answer);
        }

        return answers;
    }

    public void Dispose() => _socket.Dispose();
}
