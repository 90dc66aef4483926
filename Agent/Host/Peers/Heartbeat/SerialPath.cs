using System.Runtime.InteropServices;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Agent.Linux.Serial;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Peers.Heartbeat;

/// <summary>
/// Heartbeats over a null-modem cable. A line is slow: while a packet is on its way the next ones wait, and of those only the newest goes,
/// for each says everything.
/// </summary>
public sealed class SerialPath : IOpenPath
{
    /// <summary>A start bit, eight of data, a stop bit.</summary>
    private const int BitsPerByte = 10;

    private static readonly TimeSpan Retry = TimeSpan.FromMilliseconds(10);

    /// <summary>A line that takes no byte for this long gives up its frame.</summary>
    private static readonly TimeSpan Stalled = TimeSpan.FromSeconds(1);

    private readonly SerialPort _line;
    private readonly int _baud;
    private readonly SerialFrame.Reader _reader = new();
    private readonly byte[] _received = new byte[4096];
    private byte[] _frame = new byte[SerialFrame.LongestOf(PacketGate.BufferLength)];
    private byte[] _leaving = new byte[SerialFrame.LongestOf(PacketGate.BufferLength)];
    private ReadOnlyMemory<byte> _unwritten;
    private Instant _giveUpAt = Instant.Past;
    private int _next;
    private int _end;
    private int _waiting;
    private Instant _freeAt = Instant.Past;

    private SerialPath(SerialPort line, int baud)
    {
        _line = line;
        _baud = baud;
    }

    public SafeHandle Handle => _line.Handle;

    public int TargetCount => 1;

    public bool HasMore => _next < _end;

    public Instant FlushAt => _waiting > 0 || !_unwritten.IsEmpty ? _freeAt : Instant.Never;

    /// <exception cref="KernelException">The line cannot be used.</exception>
    public static SerialPath Open(HeartbeatPath declared)
    {
        return new SerialPath(SerialPort.Open(declared.Device ?? "", declared.Baud), declared.Baud);
    }

    public int Send(ReadOnlySpan<byte> packet)
    {
        _waiting = SerialFrame.Write(packet, _frame);
        return LeaseClock.Now < _freeAt || Put() ? 0 : 1;
    }

    public void Flush() => Put();

    public void Answer(ReadOnlySpan<byte> packet) => Send(packet);

    public int Receive(Span<byte> buffer)
    {
        if (!HasMore)
        {
            _next = 0;
            _end = _line.Read(_received);
            if (_end == SerialPort.HungUp)
                return Reception.Gone;
        }

        while (HasMore)
        {
            var outcome = _reader.Take(_received[_next++], buffer);
            if (outcome != Reception.Nothing)
                return outcome;
        }

        return Reception.Nothing;
    }

    public void Dispose() => _line.Dispose();

    // A UART's buffer takes 4 kB, so a longer frame goes in parts. One that is given up is noise to the other end, which finds the next
    // by its flag.
    private bool Put()
    {
        var now = LeaseClock.Now;
        if (_unwritten.IsEmpty)
        {
            (_leaving, _frame) = (_frame, _leaving);
            (_unwritten, _waiting, _giveUpAt) = (_leaving.AsMemory(0, _waiting), 0, Instant.Past);
        }

        var written = _line.Write(_unwritten.Span);
        if (written == 0)
        {
            _unwritten = now < _giveUpAt ? _unwritten : default;
            _freeAt = _unwritten.IsEmpty ? now : now + Retry;
            return !_unwritten.IsEmpty;
        }

        _unwritten = _unwritten[written..];
        _freeAt = now + TimeSpan.FromSeconds((double)written * BitsPerByte / _baud);
        _giveUpAt = _freeAt + Stalled;
        return true;
    }
}
