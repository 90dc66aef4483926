using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Core.Databases;

/// <summary>Follows, from one reading of a primary to the next, whether its standbys confirm its log.</summary>
internal sealed class StandbyConfirmations
{
    private ulong _flushed;
    private ulong _earlierEnd = ulong.MaxValue;

    /// <value>Never: a standby confirms.</value>
    public Instant SilentSince { get; private set; } = Instant.Never;

    /// <value>A standby has all that the previous reading showed, so commits that waited for it would not wait long.</value>
    public bool HaveCaughtUp { get; private set; }

    /// <value>How far the best standby has replayed. Null: none streams.</value>
    public ulong? Applied { get; private set; }

    /// <summary>The standbys get their whole time once they can reach the primary again.</summary>
    public void ExcuseSilence() => SilentSince = Instant.Never;

    /// <param name="nodes">Those that may run a copy. Any other follower could not take over.</param>
    public void Take(CopyReading own, IReadOnlyList<string> nodes, Instant now)
    {
        var standbys = own.Followers.Where(one => one.MayConfirm && nodes.Contains(one.Node, StringComparer.Ordinal)).ToList();
        var flushed = standbys.Max(one => one.Flushed);
        var confirms = flushed >= own.Position.Offset || flushed > _flushed;
        SilentSince = confirms ? Instant.Never : Instant.Min(SilentSince, now);
        HaveCaughtUp = confirms && flushed >= _earlierEnd;
        Applied = standbys.Max(one => one.Applied);
        _flushed = flushed ?? _flushed;
        _earlierEnd = own.Position.Offset;
    }
}
