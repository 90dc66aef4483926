using ClusterPortal.Agent.Core.Databases;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Routines;

namespace ClusterPortal.Agent.Core.Promotion;

/// <summary>
/// Whether the agents manage synchronous_standby_names. Where the topology omits commitAlone, they take over a primary that waits for no
/// standby, and leave an administrator's own setting alone. An attribute keeps that decision, because the setting no longer shows it.
/// </summary>
internal sealed class CommitMode(ICopyHost host, AttributeSession session)
{
    /// <summary>Each refused ALTER SYSTEM writes an error into the server's log.</summary>
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(30);

    private Instant _retryAt = Instant.Past;

    /// <value>How long a primary's commits wait for a standby before it commits alone. Null: for ever.</value>
    public TimeSpan? Patience => (host.CommitAlone ?? IsAdopted) ? host.Deadtime : null;

    /// <value>Where the topology omits the field, what has become of that. Null: it is set, or nothing is decided yet.</value>
    public bool? Default
    {
        get
        {
            if (host.CommitAlone is not null)
                return null;
            return IsAdopted || WasRefused ? IsAdopted : null;
        }
    }

    /// <value>The server's words for refusing the last change of the setting. Null: it has accepted, or has said nothing.</value>
    public string? Refusal { get; private set; }

    private AttributeKey Key => CopyAttributes.CommitAloneKey(host.Clone.Name);

    private bool IsAdopted => session.Table.Find(Key) is not null;

    private bool WasRefused => _retryAt != Instant.Past;

    /// <summary>
    /// After each reading of a primary. It first writes the setting as it is, because a primary that could not change it would be recorded
    /// as alone for ever, and so never fail over.
    /// </summary>
    public async Routine Settle(CopyComparison copies, CopyReading own)
    {
        if (host.CommitAlone is not null || IsAdopted || host.Database is not IDiskDatabase disk)
            return;
        // The switch begins with the mark, which would keep the standbys from taking over.
        if (session.TroubleOf(host.Clone.Name) != RoleTrouble.None)
            return;
        var isAsynchronous = own is { IsPrimary: true, IsSynchronous: false } && copies.Nodes.Count > 1;
        if (!isAsynchronous || !session.AreAllUpgraded || session.Clock.Now < _retryAt)
            return;
        if (await SetStandbys(disk, nodes: []))
            await session.Store([new(Key, "1")]);
        else
            _retryAt = session.Clock.Now + RetryInterval;
    }

    /// <returns>False: the change may or may not take effect.</returns>
    public async Routine<bool> SetStandbys(IDiskDatabase disk, IReadOnlyList<string> nodes)
    {
        var words = await disk.SetSynchronousStandbys(nodes);
        Refusal = words is "" ? null : words;
        return words is null;
    }

    /// <summary>The setting is as it should be.</summary>
    public void ForgetRefusal()
    {
        if (Patience is not null)
            Refusal = null;
    }
}
