using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Core.Peers;

/// <summary>When this node sent each of its latest packets. It turns an echo into a time on this node's own clock.</summary>
internal sealed class SentLog
{
    /// <summary>More than any node sends within the longest useful deadtime; an older echo proves nothing any more.</summary>
    private const int Kept = 1024;

    private readonly Instant[] _at = new Instant[Kept];
    private readonly Instant[] _leaseEnd = new Instant[Kept];

    private ulong _releasedBelow;

    /// <summary>The sequence of the next packet; the first is 1.</summary>
    public ulong Next { get; private set; } = 1;

    /// <summary>The latest lease end that any packet sent so far has requested.</summary>
    public Instant LongestLeaseEnd { get; private set; } = Instant.Past;

    /// <summary>Records a packet and the lease that it requests. Returns its sequence number.</summary>
    public ulong Add(Instant now, TimeSpan lease)
    {
        _at[Next % Kept] = now;
        _leaseEnd[Next % Kept] = now + lease;
        LongestLeaseEnd = Instant.Max(LongestLeaseEnd, now + lease);
        return Next++;
    }

    /// <summary>The previous process requested a lease until then.</summary>
    public void Inherit(Instant end) => LongestLeaseEnd = Instant.Max(LongestLeaseEnd, end);

    /// <summary>No grant for a packet sent so far gives a lease any more, even if it is still on its way.</summary>
    public void Release() => _releasedBelow = Next;

    /// <summary>When the packet was sent; long ago when it never was, or is forgotten.</summary>
    public Instant At(ulong sequence) =>
        Known(sequence) ? _at[sequence % Kept] : Instant.Past;

    /// <summary>The lease that grants for the packet allow: the requested length, from when it was sent.</summary>
    public Instant LeaseEnd(ulong sequence) => Known(sequence) && sequence >= _releasedBelow ? _leaseEnd[sequence % Kept] : Instant.Past;

    private bool Known(ulong sequence) => sequence > 0 && sequence < Next && Next - sequence <= Kept;
}
