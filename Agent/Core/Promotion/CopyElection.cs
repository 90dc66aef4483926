using ClusterPortal.Agent.Core.Databases;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Routines;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Core.Promotion;

/// <summary>The last check before a promotion. The coordinator may have chosen by a score or a position that has changed since.</summary>
internal sealed class CopyElection(LocalCopy copy)
{
    private Candidacy? _recorded;

    /// <summary>Before the copy asks for its turn. Null: it may go on.</summary>
    public async Routine<Sentence?> Check()
    {
        if (copy.IsCoordinated)
            return await Objection(round: null);
        if (await copy.Host.VerifyReplica() is not { } objection)
            return null;
        await copy.Refresh(CancellationToken.None);
        return copy is { IsHealthy: true, IsPrimary: true } ? null : objection;
    }

    /// <summary>In a coordinated copy's turn: compares new positions of all copies, and records the winner.</summary>
    public async Routine<Sentence?> Elect()
    {
        var (session, clone, round) = (copy.Session, copy.Clone.Name, copy.Watch.Copies.Round);
        await MonitorIfNoticeFailed();
        var objection = await Objection(round);
        if (objection is not null || copy.Host.Database is not { } database)
            return objection;
        var (node, copies, reading) = (session.Node, copy.Watch.Copies, await copy.Watch.ReadPatiently());
        var comparison = copies.Compare(round, isLate: true);
        if (comparison.Result == ComparisonResult.Unavailable)
            return await session.Store([new(PrimaryRecord.KeyOf(clone), Value: null)]) ? null : copy.NoQuorum();
        if (reading is null || comparison.Result != ComparisonResult.Current || !comparison.Nodes.Contains(node, StringComparer.Ordinal))
            return $"the copies of {clone} are being compared";
        _recorded = new(copies, reading);
        var formerScore = new AttributeValue(CopyAttributes.ScoreKey(clone, copies.Record!.Node), Value: null);
        return await session.Store([.. copies.Promote(node, reading), formerScore, .. database.Endorse(node)]) ? null : copy.NoQuorum();
    }

    /// <summary>
    /// In the same turn, after a failed promotion. A server that has ended without a new history has accepted no write, so the former
    /// primary is still the last one.
    /// </summary>
    public async Routine Withdraw()
    {
        if (_recorded is not { } before || copy.Host.Database is not IDiskDatabase disk || !await disk.Kill())
            return;
        var control = await disk.ReadControlFile();
        if (control.CrashedAsPrimary || control.Reading?.Position.History != before.Reading.Position.History)
            return;
        if (await copy.Session.Read(CancellationToken.None) is null || copy.Watch.Copies.Record?.Stage != PrimaryStage.Promoting)
            return;
        var writes = before.Copies.Withdraw(copy.Session.Node, before.Reading);
        await copy.Session.Store(writes.TakeWhile(_ => copy.Watch.Copies.Round == before.Copies.Round));
    }

    /// <summary>A fault since the last monitor, such as a mistyped file, would fail the promotion too, and so end the server.</summary>
    private async Routine MonitorIfNoticeFailed()
    {
        if (copy.Host.Database is null || !copy.IsHealthy || copy.FailedNotice is null)
            return;
        var timeout = TimeSpan.FromMilliseconds(copy.Clone.MonitorTimeoutMs);
        var interval = TimeSpan.FromMilliseconds(Math.Max(1, copy.Clone.MonitorIntervalMs));
        await copy.Monitor(timeout, interval, CancellationToken.None);
    }

    private async Routine<Sentence?> Objection(ulong? round)
    {
        var (session, watch) = (copy.Session, copy.Watch);
        // Copies that have used up the deadline still get the time for one reading.
        var (least, most) = (copy.Now + TimeSpan.FromSeconds(round is null ? 0 : 3), copy.Now + CopyTracker.RecoveryDeadline);
        if (await session.Read(CancellationToken.None) is null || !await session.WaitUntil(() => !copy.IsHealthy
            || !watch.Rate(score: null, round, copy.Now >= (watch.IsLate ? least : most)).IsPending, CancellationToken.None))
            return copy.NoQuorum();
        var rating = watch.Rate(copy.Score, round, isLate: true);
        return copy.PromotionObstacle ?? rating.Veto ?? (copy.IsHealthy && rating.Score >= 0 ? null
            : (Sentence)$"{copy.Clone.Name} has no promotion score: it is stopped here, or its data is not up to date");
    }

    /// <summary>What the election saw before it changed the record.</summary>
    private sealed record Candidacy(CopyComparison Copies, CopyReading Reading);
}
