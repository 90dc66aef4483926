using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Core.Wire;

/// <summary>
/// Chooses the keys that seal a packet: the one to send with, and any that a peer still uses. So all members can authenticate each other
/// throughout a rotation (docs/dev/wire.md, "Two keys").
/// </summary>
public sealed class KeyChoice
{
    /// <summary>How long a silent member's key is still used.</summary>
    private static readonly TimeSpan Retention = TimeSpan.FromMinutes(1);

    private readonly (uint Key, Instant Until)[] _lastUsed = new (uint, Instant)[Roster.Capacity];

    public void Received(int sender, uint key, Instant now) => _lastUsed[sender] = (key, now + Retention);

    /// <summary>
    /// Fills <paramref name="chosen"/> with places in the ring. The key to send with is last, so that a peer with both answers with that
    /// one.
    /// </summary>
    public void Choose(ReadOnlySpan<SealKey> ring, int sendWith, Instant now, List<int> chosen)
    {
        chosen.Clear();
        for (var i = 0; i < ring.Length; i++)
        {
            if (i != sendWith && IsUsedByPeer(ring[i].Id, now))
                chosen.Add(i);
        }

        chosen.Add(sendWith);
    }

    private bool IsUsedByPeer(uint key, Instant now)
    {
        foreach (var (used, until) in _lastUsed)
        {
            if (used == key && until > now)
                return true;
        }

        return false;
    }
}
