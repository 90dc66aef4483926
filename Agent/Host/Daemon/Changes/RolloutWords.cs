using ClusterPortal.Agent.Operations.Rollouts;
using ClusterPortal.Client.Shell.Verbs;

namespace ClusterPortal.Agent.Host.Daemon.Changes;

/// <summary>A harmful change, as the command and the agent's log both tell it.</summary>
internal static class RolloutWords
{
    public static bool HasLostService(RolloutProgress progress) =>
        !progress.IsUndecided && progress.Phase is not (RolloutPhase.Confirmed or RolloutPhase.Unconfirmed or RolloutPhase.Kept);

    public static string Loss(long revision, RolloutProgress progress) => Confirmation.Loss + progress.Phase switch
    {
        RolloutPhase.Irreversible => " A rollback, a change of the members or a consented stop is not rolled back.",
        RolloutPhase.Undoing => $" Revision {revision} may not be rolled back yet. See status.",
        RolloutPhase.UndoFailed => $" Revision {revision} could not be rolled back.",
        RolloutPhase.Recovered => $" Revision {progress.Rollback} has rolled the change back, and service has returned.",
        _ => $" Revision {progress.Rollback} has rolled the change back, but service has not returned yet. See status.",
    };
}
