using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Core.Databases;

/// <summary>What to do with the setting that makes a primary wait for a standby.</summary>
public enum SettingChange
{
    None,

    /// <summary>Only after a majority has stored the mark in this same step. An earlier write of the record may have ended it.</summary>
    Clear,
    Restore,
}

/// <param name="IsAlone">The record must have the mark.</param>
internal readonly record struct CommitDecision(bool IsAlone, SettingChange Change = SettingChange.None);

/// <summary>
/// Lets a primary commit without a standby, under a mark in its record that keeps every other copy from a promotion. The mark comes
/// before the setting is cleared, and goes only after a standby has all that was committed alone. See "Committing alone" in
/// docs/dev/protocol.md.
/// </summary>
internal sealed class CommitPolicy(string node)
{
    /// <summary>A server process that was asleep at the reload has certainly woken up by then.</summary>
    private static readonly TimeSpan ReloadDelay = TimeSpan.FromMilliseconds(500);

    /// <summary>A change has no effect while a file of the server is mistyped, and each attempt writes into its log.</summary>
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(5);

    private readonly StandbyConfirmations _standbys = new();
    private Stage _stage = Stage.Synchronous;
    private SettingChange _lastChange;
    private Instant _changedAt = Instant.Past;
    private Instant _restoredAt = Instant.Never;
    private ulong _endOfLoneWrites;

    private enum Stage
    {
        Synchronous,

        /// <summary>The setting is off, or an attempt to clear it may still take effect.</summary>
        Alone,

        /// <summary>The server has accepted the setting, but some sessions may not obey it yet.</summary>
        Restored,
        InForce,

        /// <summary>A standby has yet to reach the end of the log as it was after the setting came into force.</summary>
        CatchingUp,
    }

    /// <value>A standby streams, but none confirms the log.</value>
    public bool HasMuteStandby => _standbys.Applied is not null && _standbys.SilentSince != Instant.Never;

    /// <param name="patience">How long commits wait for a standby. Null: for ever, and the administrator owns the setting.</param>
    /// <param name="mayNeedSuccessor">Without its VIP or its disk, a standby may have to take over. A mark would forbid that.</param>
    public CommitDecision OfPrimary(CopyComparison copies, CopyReading own, TimeSpan? patience, bool mayNeedSuccessor, Instant now)
    {
        _standbys.Take(own, copies.Nodes, now);
        var isMarked = copies.IsAlone(node);
        var mayGoAlone = isMarked || !mayNeedSuccessor;
        if (!mayGoAlone)
            _standbys.ExcuseSilence();
        if (patience is null && !isMarked && _stage == Stage.Synchronous)
            return new(IsAlone: false);

        if (patience is { } longest && mayGoAlone && HasNoStandby(copies, longest, now))
        {
            _stage = Stage.Alone;
            return new(IsAlone: true, own.IsSynchronous ? Due(SettingChange.Clear, now) : SettingChange.None);
        }

        // The mark may be that of an earlier process, and somebody may have cleared the setting by hand.
        if (!own.IsSynchronous || (isMarked && _stage == Stage.Synchronous))
            _stage = Stage.Alone;
        if (_stage == Stage.Alone)
        {
            var wantsStandby = _standbys.HaveCaughtUp || patience is null;
            return new(IsAlone: true, wantsStandby ? Due(SettingChange.Restore, now) : SettingChange.None);
        }

        AdvanceRestoration(own, now);
        var namesOthers = own.Followers.Any(one => one.Applied > 0 && one.MayConfirm != IsNode(one));
        return new(IsAlone: _stage != Stage.Synchronous, namesOthers ? Due(SettingChange.Restore, now) : SettingChange.None);

        bool IsNode(Follower follower) => copies.Nodes.Contains(follower.Node, StringComparer.Ordinal);
    }

    /// <summary>A standby keeps the setting on, so that its promotion needs no mark.</summary>
    public SettingChange OfStandby(CopyReading? own, TimeSpan? patience, Instant now) =>
        patience is not null && own is { IsPrimary: false, IsSynchronous: false } ? Due(SettingChange.Restore, now) : SettingChange.None;

    /// <summary>The server has accepted the change.</summary>
    public void OnChanged(SettingChange change, Instant now)
    {
        _lastChange = change;
        _changedAt = now;
        if (change != SettingChange.Restore || _stage != Stage.Alone)
            return;
        _stage = Stage.Restored;
        _restoredAt = Instant.Never;
    }

    private bool HasNoStandby(CopyComparison copies, TimeSpan patience, Instant now)
    {
        var others = copies.Nodes.Where(other => other != node).ToList();
        var isSilent = _standbys.SilentSince != Instant.Never;
        if (isSilent && now - _standbys.SilentSince >= patience)
            return true;

        // Nothing is gained by waiting for a standby that is about to stop, or has stopped.
        return others.TrueForAll(other => copies.IsStopping(other) || (isSilent && copies.IsStopped(other)));
    }

    /// <summary>The end of the log comes from a later reading than the one that has shown the setting in force.</summary>
    private void AdvanceRestoration(CopyReading own, Instant now)
    {
        if (_stage == Stage.InForce)
        {
            _endOfLoneWrites = own.Position.Offset;
            _stage = Stage.CatchingUp;
        }

        if (_stage == Stage.Restored)
        {
            _restoredAt = Instant.Min(_restoredAt, now);
            if (own.AppliesSettings && now - _restoredAt >= ReloadDelay)
                _stage = Stage.InForce;
        }

        if (_stage == Stage.CatchingUp && _standbys.Applied >= _endOfLoneWrites)
            _stage = Stage.Synchronous;
    }

    private SettingChange Due(SettingChange change, Instant now) =>
        change == _lastChange && now < _changedAt + RetryInterval ? SettingChange.None : change;
}
