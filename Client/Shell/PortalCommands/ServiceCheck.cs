using ClusterPortal.Client.Shell.Portal;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Client.Shell.Verbs;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Client.Shell.PortalCommands;

/// <summary>Confirms service after a change that all nodes get at once. Only a staged rollout is rolled back by the portal.</summary>
internal sealed class ServiceCheck(Session session, string cluster, ClusterStatus? before)
{
    /// <summary>A script without --allow returns at once.</summary>
    public static async Task<ServiceCheck> BeforeAsync(Session session, string cluster) => new(session, cluster,
        (session.Approval.IsStrict || session.Approval.Asks) && !session.Args.GetValue(Flags.NoWait)
            ? await ReadAsync(session, cluster) : null);

    public async Task ConfirmAsync(TopologyPlan? plan, long revision)
    {
        if (before is null || plan is null || new ServiceWatch(ClusterView.Of(before), plan, revision) is not { IsNeeded: true } watch)
            return;
        session.Continues = $"Revision {revision} is saved.";
        var (result, reasons) = await AwaitAsync(watch);
        foreach (var warning in result == ServiceResult.Confirmed ? watch.Warnings : [])
            Terminal.Note("warning: " + warning);
        var loss = $"{Confirmation.Line(result)} To undo the change: clusterportal rollback {revision - 1}{session.ClusterSuffix}";
        if (result != ServiceResult.Lost)
            Terminal.Progress(Confirmation.Line(result));
        else if (session.Approval.IsStrict)
            throw new CliException(ExitCode.Failed, loss) { Details = reasons };
        else
            Array.ForEach(["warning: " + loss, .. reasons], Terminal.Note);
    }

    private static async Task<ClusterStatus> ReadAsync(Session session, string cluster) =>
        CliJson.Read<ClusterStatus>(await session.Portal.GetAsync(cluster + "/status"));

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
