using System.Diagnostics;
using ClusterPortal.Client.Shell.Verbs;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Client.Shell.PortalCommands;

/// <summary>Judges a change that all nodes get at once, from the portal's status. The portal watches and undoes by itself.</summary>
/// <param name="cluster">Its path.</param>
internal sealed class ServiceCheck(Session session, string cluster, ServiceWatch watch, long revision, bool mayBeUndone)
{
    /// <summary>The portal judges the same reports, so it undoes a change within moments, or after the settling of a restart.</summary>
    private static readonly TimeSpan LongestWaitForUndo = TimeSpan.FromSeconds(30);

    private readonly Stopwatch _age = Stopwatch.StartNew();
    private ServiceVerdict _verdict = new(Result: null, []);
    private TimeSpan _judgedAt;

    public async Task<ServiceVerdict> LookAsync(Func<Task<ClusterStatus>> read)
    {
        if (_verdict.Result != ServiceResult.Lost)
            Judge(ClusterView.Of(await read()));
        if (_verdict.Result is null or ServiceResult.Confirmed)
            return _verdict;
        if (mayBeUndone && (await RolledBackRevisions.ReadAsync(session, cluster)).Contains(revision))
            return _verdict with { Failure = $"{Confirmation.Loss} The portal has rolled the change back. See status." };
        if (_verdict.Result == ServiceResult.Unknown || (mayBeUndone && _age.Elapsed - _judgedAt < LongestWaitForUndo))
            return _verdict;
        var advice = $"To undo the change: clusterportal rollback {revision - 1}{session.ClusterSuffix}";
        return _verdict with { Failure = $"{Confirmation.Loss} {advice}" };
    }

    private void Judge(ClusterView now)
    {
        _judgedAt = _age.Elapsed;
        var result = watch.Next(now, _judgedAt);
        _verdict = new(result, [.. result == ServiceResult.Confirmed ? watch.Warnings : watch.Reasons(now)]);
    }
}
