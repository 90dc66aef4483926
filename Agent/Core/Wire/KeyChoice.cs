using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Core.Wire;

/// <summary>
/// Which keys of a ring a packet is sealed with: the one to send with, and any that somebody still speaks with. So a key is rotated without a moment at
/// which two members do not understand each other (docs/wire.md, "Two keys").
/// </summary>
public sealed class KeyChoice
{
    /// <summary>How long a member that has fallen silent is still spoken to with its key.</summary>
    private static readonly TimeSpan Remembered = TimeSpan.FromMinutes(1);

    private readonly (uint Key, Instant Until)[] _spoken = new (uint, Instant)[Roster.Capacity];

    public void Received(int sender, uint key, Instant now) => _spoken[sender] = (key, now + Remembered);

    /// <summary>Fills <paramref name="chosen"/> with places in the ring. The one to send with is last: who has both keys answers with it alone from then on.</summary>
    public void Choose(ReadOnlySpan<SealKey> ring, int sendWith, Instant now, List<int> chosen)
    {
        ArgumentNullException.ThrowIfNull(chosen);
        chosen.Clear();
        for (var i = 0; i < ring.Length; i++)
        {
            if (i != sendWith && SomebodySpeaksWith(ring[i].Id, now))
                chosen.Add(i);
        }

        chosen.Add(sendWith);
    }

    private bool SomebodySpeaksWith(uint key, Instant now)
    {
        foreach (var (spoken, until) in _spoken)
        {
            if (spoken == key && until > now)
                return true;
        }

        return false;
    }
}
