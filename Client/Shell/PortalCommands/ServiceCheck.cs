using ClusterPortal.Client.Shell.Portal;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Client.Shell.Verbs;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Client.Shell.PortalCommands;

/// <summary>Finds the exit code of a change that all nodes get at once. It only reads: the portal watches and undoes by itself.</summary>
internal sealed class ServiceCheck(Session session, string cluster, ClusterStatus? before)
{
    /// <summary>The portal judges the same reports, so it undoes a change within moments, or not at all.</summary>
    private static readonly TimeSpan LongestWaitForUndo = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan LookEvery = TimeSpan.FromMilliseconds(200);

    public static async Task<ServiceCheck> BeforeAsync(Session session, string cluster) =>
        new(session, cluster, session.Args.GetValue(Flags.NoWait) ? null : await ReadAsync(session, cluster));

    public async Task ConfirmAsync(TopologyPlan? plan, long revision, bool mayBeUndone)
    {
        if (before is null || plan is null || ClusterView.Of(before) is not { Reports.Count: > 0 } view)
            return;
        if (new ServiceWatch(view, plan, revision) is not { IsNeeded: true } watch)
            return;
        session.Continues = $"Revision {revision} is saved.";
        var (result, reasons) = await AwaitAsync(watch);
        var loss = Confirmation.Line(ServiceResult.Lost);
        var patience = result == ServiceResult.Lost ? LongestWaitForUndo : TimeSpan.Zero;
        if (mayBeUndone && result != ServiceResult.Confirmed && await IsUndoneAsync(revision, patience))
            throw new CliException(ExitCode.Failed, $"{loss} The portal has rolled the change back. See status.") { Details = reasons };
        if (result == ServiceResult.Lost)
        {
            var advice = $"To undo the change: clusterportal rollback {revision - 1}{session.ClusterSuffix}";
            throw new CliException(ExitCode.Failed, $"{loss} {advice}") { Details = reasons };
        }

        foreach (var warning in result == ServiceResult.Confirmed ? watch.Warnings : [])
            Terminal.Note("warning: " + warning);
        Terminal.Progress(Confirmation.Line(result));
    }

    private static async Task<ClusterStatus> ReadAsync(Session session, string cluster) =>
        CliJson.Read<ClusterStatus>(await session.Portal.GetAsync(cluster + "/status"));

    private async Task<bool> IsUndoneAsync(long revision, TimeSpan patience)
    {
        var began = TimeProvider.System.GetTimestamp();
        try
        {
            while (!(await RolledBackRevisions.ReadAsync(session, cluster)).Contains(revision))
            {
                if (TimeProvider.System.GetElapsedTime(began) >= patience)
                    return false;
                await Task.Delay(LookEvery, TimeProvider.System, session.Cancel);
            }

            return true;
        }
        catch (CliException)
        {
            return false; // the portal does not answer
        }
    }

    private async Task<(ServiceResult, List<string>)> AwaitAsync(ServiceWatch watch)
    {
        try
        {
            return await Confirmation.AwaitAsync(
                watch, () => ReadAsync(session, cluster), session.Args.GetValue(Flags.Timeout), TimeProvider.System, session.Cancel);
        }
        catch (CliException e) when (e is not { Code: ExitCode.TimedOut, Details.Count: > 0 } || !session.Approval.IsStrict)
        {
            return (ServiceResult.Unknown, []); // the revision is saved all the same
        }
    }
}
