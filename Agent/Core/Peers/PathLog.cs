using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Core.Peers;

/// <summary>What was heard of one peer on each path: for people, and for nothing that decides.</summary>
internal sealed class PathLog
{
    /// <summary>Bits of <see cref="Echo.Paths"/>.</summary>
    public const int Most = 8;

    /// <summary>Packets that loss is counted over.</summary>
    private const int Window = 64;

    private readonly Entry[] _entries = new Entry[Most];

    /// <summary>Bit i: the peer hears me on path i.</summary>
    public byte HeardByPeer { get; set; }

    /// <summary>False when the path has already brought this packet or a later one.</summary>
    public bool Hear(int path, ulong incarnation, ulong sequence, Instant now)
    {
        if ((uint)path >= Most)
            return true;
        ref var entry = ref _entries[path];
        if (entry.Received > 0 && entry.Incarnation == incarnation && sequence <= entry.Sequence)
        {
            if (entry.Sequence - sequence is var late && late < (ulong)entry.Sent)
                entry.Came |= 1UL << (int)late; // overtaken, not lost
            return false;
        }

        var goesOn = entry.Received > 0 && entry.Incarnation == incarnation;
        var step = goesOn ? (int)Math.Min(sequence - entry.Sequence, Window) : 1;
        (entry.Incarnation, entry.Sequence, entry.ReceivedAt) = (incarnation, sequence, now);
        entry.Received++;
        entry.Came = goesOn && step < Window ? (entry.Came << step) | 1 : 1;
        entry.Sent = goesOn ? Math.Min(entry.Sent + step, Window) : 1;
        return true;
    }

    public void Measured(int path, TimeSpan roundTrip)
    {
        if ((uint)path >= Most || roundTrip < TimeSpan.Zero)
            return;
        ref var entry = ref _entries[path];
        if (entry.RoundTrip > TimeSpan.Zero)
            entry.Jitter += new TimeSpan(((roundTrip - entry.RoundTrip).Duration() - entry.Jitter).Ticks / 16);
        entry.RoundTrip = roundTrip;
    }

    /// <summary>The paths heard on within deadtime.</summary>
    public byte Fresh(Instant now, TimeSpan deadtime)
    {
        byte bits = 0;
        for (var i = 0; i < Most; i++)
        {
            if (_entries[i].Received > 0 && _entries[i].ReceivedAt + deadtime > now)
                bits |= (byte)(1 << i);
        }

        return bits;
    }

    public Instant? ReceivedAt(int path) => (uint)path < Most && _entries[path].Received > 0 ? _entries[path].ReceivedAt : null;

    public long Received(int path) => (uint)path < Most ? _entries[path].Received : 0;

    public TimeSpan? RoundTrip(int path) => (uint)path < Most && _entries[path].RoundTrip > TimeSpan.Zero ? _entries[path].RoundTrip : null;

    public TimeSpan? Jitter(int path) => RoundTrip(path) is null ? null : _entries[path].Jitter;

    public double? LossPercent(int path) =>
        (uint)path < Most && _entries[path] is { Sent: > 0 } entry ? 100.0 * (entry.Sent - System.Numerics.BitOperations.PopCount(entry.Came)) / entry.Sent : null;

    /// <summary>What people were last told: up or not.</summary>
    public bool SaidUp(int path) => _entries[path].SaidUp;

    public void Say(int path, bool up) => _entries[path].SaidUp = up;

    [System.Runtime.InteropServices.StructLayout(System.Runtime.InteropServices.LayoutKind.Auto)]
    private record struct Entry(ulong Incarnation, ulong Sequence, Instant ReceivedAt, long Received, TimeSpan RoundTrip, TimeSpan Jitter, bool SaidUp)
    {
        /// <summary>Bit i: the packet i before the newest came; the newest is bit 0.</summary>
        public ulong Came { get; set; }

        /// <summary>How many of these bits count.</summary>
        public int Sent { get; set; }
    }
}
