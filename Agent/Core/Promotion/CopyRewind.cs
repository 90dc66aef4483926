using ClusterPortal.Agent.Core.Databases;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Routines;

namespace ClusterPortal.Agent.Core.Promotion;

/// <summary>Makes a former primary that has diverged a standby again, unasked. See "Rewinding" in docs/dev/protocol.md.</summary>
internal sealed class CopyRewind(ICopyHost host, AttributeSession session, CopyHold hold)
{
    private static readonly TimeSpan ShortestPause = TimeSpan.FromSeconds(2);

    /// <summary>An attempt can load the primary, so a cause that lasts must not make them frequent.</summary>
    private static readonly TimeSpan LongestPause = TimeSpan.FromHours(1);

    private TimeSpan _pause = ShortestPause;
    private Instant _retryAt = Instant.Past;
    private Action? _cancel;

    /// <value>Otherwise an administrator may be at work on the data.</value>
    private bool IsAllowed => session.IsInService && host.IsManaged && host.Nodes.Contains(session.Node, StringComparer.Ordinal);

    /// <summary>After each new status.</summary>
    public void Follow()
    {
        if (IsAllowed)
            return;
        _cancel?.Invoke();
        _pause = ShortestPause;
        _retryAt = Instant.Past;
    }

    /// <summary>After each look at a stopped copy.</summary>
    public void BeginIfDue(CopyComparison copies, DataFiles files)
    {
        if (!IsAllowed || hold.Rebuilder is not null || session.Clock.Now < _retryAt)
            return;
        if (copies.Record is not { Stage: PrimaryStage.Promoted } record || copies.Primary != record.Node)
            return;
        var hasDiverged = files.Divergence is Divergence.Overrun or Divergence.OtherHistory && !hold.HasLostWrites;
        var mayRewind = hasDiverged && hold.Reading is { } own && copies.MayRewind(session.Node, own);
        if ((mayRewind || files.IsHalfRewound) && host.Database is IDiskDatabase disk)
            _ = Run(disk, record);
    }

    private async Routine Run(IDiskDatabase disk, PrimaryRecord primary)
    {
        using var end = new CancellationTokenSource();
        _cancel = end.Cancel;
        hold.Reserve(() => true);
        var result = await disk.Rewind(primary, end.Token);
        _cancel = null;
        if (result.Failure is { } failure)
        {
            hold.EndFailedRewind(failure);
            if (result.HasReachedPrimary)
                _pause = TimeSpan.FromTicks(Math.Min(2 * _pause.Ticks, LongestPause.Ticks));
            _retryAt = session.Clock.Now + (result.HasReachedPrimary ? _pause : ShortestPause);
        }
        else
        {
            await VoidMark();
            hold.Release();
            _pause = ShortestPause;
        }

        host.Changed();
    }

    /// <summary>The mark describes the old data.</summary>
    private async Routine VoidMark()
    {
        while (!await session.Store([CopyMark.In(session.Table, host.Clone.Name, session.Node).NextStart]))
            await session.Clock.Delay(ShortestPause);
    }
}
