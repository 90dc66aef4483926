using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Linux;

namespace ClusterPortal.Agent.Host.Health.Verification;

/// <summary>When an interface last received a frame. A switch port can lose all frames and keep the carrier.</summary>
internal sealed class LinkActivity
{
    /// <summary>An owner's search for duplicates sends a broadcast every 5 s, even on an otherwise idle network.</summary>
    private static readonly TimeSpan LongestIdle = TimeSpan.FromSeconds(6.5);

    /// <summary>The observers together ask for a VIP once a second.</summary>
    private static readonly TimeSpan LongestIdleOfOwner = TimeSpan.FromSeconds(2.5);

    /// <summary>
    /// The counter is read once a second, so the frames before a fault are seen up to a reading after the first miss.
    /// </summary>
    private static readonly TimeSpan ReadingLag = TimeSpan.FromSeconds(1.5);

    private ulong? _received;
    private Instant _heardAt;
    private Instant _readAt;

    public void Read(ClientPath path, Instant now)
    {
        if (path.Received != _received)
            (_received, _heardAt) = (path.Received, now);
        _readAt = now;
    }

    public bool IsSilentForOwner => _readAt - _heardAt >= LongestIdleOfOwner;

    /// <summary>Nothing has arrived since a test began to miss, or for a long time.</summary>
    public bool IsSilentSince(Instant firstMiss) =>
        _readAt > _heardAt && (_heardAt <= firstMiss + ReadingLag || _readAt - _heardAt >= LongestIdle);
}
