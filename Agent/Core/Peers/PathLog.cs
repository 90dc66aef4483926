using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Core.Peers;

/// <summary>One peer's statistics for each path. No decision depends on them.</summary>
internal sealed class PathLog
{
    /// <summary>Packets that loss is counted over.</summary>
    private const int Window = 64;

    private readonly Entry[] _entries = new Entry[Echo.MostPaths];

    /// <summary>Bit i: the peer receives this node's packets on path i.</summary>
    public byte ReceivedByPeer { get; set; }

    /// <summary>False when the path has already brought this packet or a later one.</summary>
    public bool Receive(int path, ulong incarnation, ulong sequence, Instant now)
    {
        if ((uint)path >= Echo.MostPaths)
            return true;
        ref var entry = ref _entries[path];
        if (entry.Received > 0 && entry.Incarnation == incarnation && sequence <= entry.Sequence)
        {
            if (entry.Sequence - sequence is var late && late < (ulong)entry.Sent)
                entry.Arrived |= 1UL << (int)late; // overtaken, not lost
            return false;
        }

        var continues = entry.Received > 0 && entry.Incarnation == incarnation;
        var step = continues ? (int)Math.Min(sequence - entry.Sequence, Window) : 1;
        (entry.Incarnation, entry.Sequence, entry.ReceivedAt) = (incarnation, sequence, now);
        entry.Received++;
        entry.Arrived = continues && step < Window ? (entry.Arrived << step) | 1 : 1;
        entry.Sent = continues ? Math.Min(entry.Sent + step, Window) : 1;
        return true;
    }

    /// <summary>After a restart in place, both ends would otherwise report every path as down until the next heartbeats.</summary>
    public void Resume(PeerHandover handover, Heartbeat last)
    {
        ReceivedByPeer = handover.PathsOut;
        for (var path = 0; path < Echo.MostPaths; path++)
        {
            if ((handover.PathsIn & (1 << path)) != 0)
                Receive(path, last.Incarnation, last.Sequence, handover.ReceivedAt);
        }
    }

    public void Measured(int path, TimeSpan roundTrip)
    {
        if ((uint)path >= Echo.MostPaths || roundTrip < TimeSpan.Zero)
            return;
        ref var entry = ref _entries[path];
        if (entry.RoundTrip > TimeSpan.Zero)
            entry.Jitter += new TimeSpan(((roundTrip - entry.RoundTrip).Duration() - entry.Jitter).Ticks / 16);
        entry.RoundTrip = roundTrip;
    }

    /// <summary>The paths on which a packet arrived within deadtime.</summary>
    public byte Fresh(Instant now, TimeSpan deadtime)
    {
        byte bits = 0;
        for (var i = 0; i < Echo.MostPaths; i++)
        {
            if (_entries[i].Received > 0 && _entries[i].ReceivedAt + deadtime > now)
                bits |= (byte)(1 << i);
        }

        return bits;
    }

    public Instant? ReceivedAt(int path) => (uint)path < Echo.MostPaths && _entries[path].Received > 0 ? _entries[path].ReceivedAt : null;

    public long Received(int path) => (uint)path < Echo.MostPaths ? _entries[path].Received : 0;

    public TimeSpan? RoundTrip(int path) =>
        (uint)path < Echo.MostPaths && _entries[path].RoundTrip > TimeSpan.Zero ? _entries[path].RoundTrip : null;

    public TimeSpan? Jitter(int path) => RoundTrip(path) is null ? null : _entries[path].Jitter;

    public double? LossPercent(int path) =>
        (uint)path < Echo.MostPaths && _entries[path] is { Sent: > 0 } entry
            ? 100.0 * (entry.Sent - System.Numerics.BitOperations.PopCount(entry.Arrived)) / entry.Sent
            : null;

    /// <summary>The state that the last event reported.</summary>
    public bool LoggedUp(int path) => _entries[path].LoggedUp;

    public void SetLogged(int path, bool up) => _entries[path].LoggedUp = up;

    [System.Runtime.InteropServices.StructLayout(System.Runtime.InteropServices.LayoutKind.Auto)]
    private record struct Entry(
        ulong Incarnation, ulong Sequence, Instant ReceivedAt, long Received, TimeSpan RoundTrip, TimeSpan Jitter, bool LoggedUp)
    {
        /// <summary>Bit i: the packet i before the newest came; the newest is bit 0.</summary>
        public ulong Arrived { get; set; }

        /// <summary>How many of these bits count.</summary>
        public int Sent { get; set; }
    }
}
