using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Status.Changes;

namespace ClusterPortal.Client.Shell.Verbs;

/// <summary>The last step of a change: waits until its purpose is met. It only reads, because the portal or the agents undo.</summary>
internal sealed class ChangeWait(SavedChange saved, TopologyPlan plan, CommandWait wait)
{
    public const string NotEnrolled = "Note: No agent is enrolled yet, so the change is only saved.";

    private const string Observed = "The agents only observe, so the change has no effect until the take-over.";

    private string Stays => $"Revision {saved.Revision} stays in force.";

    /// <value>Alerts are sent while the agents observe, so such a change does not wait for the take-over.</value>
    private bool ChangesOnlyAlerts => plan.Changes.All(change => change.Pointer.Split('/') is ["", "alerts", ..]);

    /// <param name="named">What the command asks of a group, if anything.</param>
    public async Task UntilMetAsync(GroupGoal? named)
    {
        if ((!saved.IsChanged && named is null) || saved.ReadStatusAsync is not { } read)
            return;
        var before = ClusterView.Of((saved.Before ?? await read()).WithoutWatch());
        if (!before.Status.Nodes.Any(node => node.Enrolled))
        {
            Terminal.Note(NotEnrolled);
            return;
        }

        if (before.IsObserved && named is not null)
            throw new CliException(ExitCode.Failed, $"{Observed} {Stays}");
        var verdict = await JudgeAsync();
        saved.RememberFile(); // the revision stays, even if it misses its purpose
        if (!before.IsObserved)
            await UntilReachedAsync(new(before, plan, saved.Revision) { Named = named }, read);
        else if (!ChangesOnlyAlerts)
            Terminal.Note("Note: " + Observed);

        // A member that was silent has returned or left by now, and the change may have been undone meanwhile.
        if (verdict?.Result == ServiceResult.Unknown)
            verdict = await JudgeAsync();
        await VoterChange.AwaitAsync(saved.Revision, plan, read, wait);
        foreach (var line in verdict is null ? [] : Confirmation.Lines(verdict))
            Terminal.Note(line);
    }

    private async Task<ServiceVerdict?> JudgeAsync() => saved.JudgeAsync is { } judge ? await Confirmation.AwaitAsync(judge, wait) : null;

    private async Task UntilReachedAsync(ChangeGoal goal, Func<Task<ClusterStatus>> read)
    {
        var shown = "";
        var missing = "the portal does not answer";
        while (true)
        {
            if (await wait.TryAsync(read, $"{Stays} See status.") is { } status)
            {
                var next = goal.Next(ClusterView.Of(status.WithoutWatch()), wait.Elapsed);
                if (next.Missing is null)
                    return;
                missing = next.Missing.ToString().TrimEnd('.');
                if (next.HasFailed)
                    throw new CliException(ExitCode.Failed, $"The change has not had its effect: {missing}. {Stays} See status.");
            }

            if (wait.HasTimedOut)
                throw new CliException(ExitCode.TimedOut, $"After {wait.Seconds} s, {missing}. {Stays}");
            if (wait.IsLong && missing != shown)
            {
                Terminal.Progress($"Waiting: {missing}");
                shown = missing;
            }

            await wait.PauseAsync();
        }
    }
}
