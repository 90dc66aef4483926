namespace ClusterPortal.Shared.Status.Changes;

/// <summary>Follows one stage of a rollout: how long harm has lasted, or how long all has been well. It has no clock and no I/O.</summary>
public sealed class HarmWatch(AnswerWatch answers)
{
    private TimeSpan? _suspectedAt;

    /// <value>The gravest finding of the last look, if there was any.</value>
    public HarmFinding? Finding { get; private set; }

    /// <value>A client test that has yet to pass, if there is any. The quiet time runs meanwhile.</value>
    public MissingAnswer? Missing { get; private set; }

    /// <value>The stage's age at the first of the looks that have found nothing, up to the last.</value>
    public TimeSpan? WellSince { get; private set; }

    /// <value>How long harm has lasted. The time of starts and stops under way does not count.</value>
    public TimeSpan Suspected { get; private set; }

    /// <param name="findings">Those of the judge that the rollout's policy would undo.</param>
    public void Note(Harm judge, IReadOnlyList<HarmFinding> findings, ClusterView view, TimeSpan age)
    {
        Finding = HarmFinding.Gravest(findings);
        Missing = judge.IsEverywhere ? answers.Look(view, age) : null;
        if (Missing is { IsLost: true })
            Finding ??= new(FindingKind.Suspect, Missing.Text, Loss.Service);

        var isSuspect = Finding?.Kind == FindingKind.Suspect;
        if (Finding is null)
            Suspected = TimeSpan.Zero;
        else if (isSuspect && _suspectedAt is { } last)
            Suspected += age - last;
        _suspectedAt = isSuspect ? age : null;

        if (Finding is null && judge.Without.Count == 0)
            WellSince ??= age;
        else
            WellSince = null;
    }

    public bool HasLasted(TimeSpan grace) =>
        Finding?.Kind == FindingKind.Certain || (Finding?.Kind == FindingKind.Suspect && Suspected >= grace);
}
