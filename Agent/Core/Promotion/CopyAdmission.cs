using ClusterPortal.Agent.Core.Databases;
using ClusterPortal.Agent.Core.Routines;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Core.Promotion;

/// <summary>Decides whether a stopped copy of a database may start, and so connect to a primary.</summary>
internal sealed class CopyAdmission(LocalCopy copy)
{
    private CopyComparison Copies => copy.Watch.Copies;

    /// <summary>Before the copy asks for its turn, because this can take long.</summary>
    public async Routine<DataInspection> Inspect(TimeSpan longest, bool mayOverrun)
    {
        if (copy.Host.Database is not IDiskDatabase disk)
            return new(Reading: null);
        if (await copy.Session.Read(CancellationToken.None) is null)
            return new(Reading: null, copy.NoQuorum());
        // The control file alone may show a divergence, also of a server that refuses to start for it.
        var control = await disk.ReadControlFile();
        if (await Examine(control.Reading) is { } reason)
            return new(Reading: null, reason);
        if (Copies.Primary is { } primary && Copies.FactsOf(primary) is null && control.CrashedAsPrimary)
            return new(Reading: null, $"it may have diverged, and the agent of {primary} is too old to tell. Upgrade it, or run rebuild");
        var found = Copies.Record is null && control.WasShutDown ? new(Reading: null) : await disk.Inspect(longest, mayOverrun);
        return found with { Failure = await Examine(found.Reading) ?? found.Failure };
    }

    /// <summary>In the copy's turn, so that no promotion comes between this and its start. Null: it may start.</summary>
    public async Routine<Sentence?> Admit(CopyReading? inspected) => await Examine(inspected)
        ?? (copy.Host.Database is null || await copy.Session.Store([Copies.StartOf(copy.Session.Node)]) ? null : copy.NoQuorum());

    private async Routine<Sentence?> Examine(CopyReading? reading)
    {
        if (copy.Host.Database is not IDiskDatabase disk)
            return copy.Hold;
        if (Copies.IsAccepted(copy.Session.Node))
            await disk.NoteDivergence(Divergence.None);
        copy.Watch.Hold.Examine(await disk.LookAtFiles(), Copies, reading);
        await copy.Watch.NoteDivergence();
        return copy.Hold;
    }
}
