using System.Runtime.InteropServices;
using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Host.Peers.Heartbeat;

/// <summary>One heartbeat path that is open. Never blocks; used by the loop's thread alone.</summary>
public interface IOpenPath : IDisposable
{
    /// <value>What to wait on for packets.</value>
    SafeHandle Handle { get; }

    int TargetCount { get; }

    /// <summary>After a <see cref="Receive"/>: there may be more, without a wait.</summary>
    bool HasMore { get; }

    /// <summary>When <see cref="Flush"/> is due.</summary>
    Instant FlushAt { get; }

    /// <summary>Sends to every target; answers how many were refused.</summary>
    int Send(ReadOnlySpan<byte> packet);

    /// <summary>Sends to whoever sent the packet that was received last, which need not be a target. A refusal is ignored.</summary>
    void Answer(ReadOnlySpan<byte> packet);

    /// <summary>Bytes of one packet received, or one of <see cref="Reception"/>.</summary>
    int Receive(Span<byte> buffer);

    /// <summary>Sends what had to wait for the line.</summary>
    void Flush();
}

/// <summary>What a receive answers instead of a length.</summary>
public static class Reception
{
    /// <summary>Nothing was there.</summary>
    public const int Nothing = -1;

    /// <summary>The packet was longer than the buffer.</summary>
    public const int TooLong = -2;

    /// <summary>Bytes came that are no whole packet: noise on a line.</summary>
    public const int Noise = -3;

    /// <summary>The path is open no more.</summary>
    public const int Gone = -4;
}
