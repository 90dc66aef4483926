using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live;

namespace ClusterPortal.Server.Operations;

/// <summary>A kind of operation that another replica, or the next run of this one, goes on with.</summary>
public interface IResumable
{
    string Kind { get; }

    /// <param name="run">With the progress and context that the last one left.</param>
    Task ResumeAsync(OperationRun run);
}

/// <summary>Goes on with operations whose portal has ended, and closes those that nobody can go on with.</summary>
public sealed partial class OperationAdopter(
    OperationRunner runner, LiveClusters live, Database database, IEnumerable<IResumable> resumables, TimeProvider time,
    ILogger<OperationAdopter> log) : BackgroundService
{
    private readonly Dictionary<string, IResumable> _resumables = resumables.ToDictionary(r => r.Kind, StringComparer.Ordinal);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(2), time);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            if (database.Away)
                continue;
            try
            {
                await runner.AdoptAsync(ResumeAsync, stoppingToken);
            }
            catch (Exception e) when (Database.IsAway(e))
            {
                // The listener says so; tried again at the next tick.
            }
        }
    }

    private Task ResumeAsync(AdoptedOperation adopted, OperationRun run)
    {
        var operation = adopted.Operation;
        Adopted(log, operation.Kind, operation.Subject);
        var canGoOn = adopted.Context is not null && _resumables.ContainsKey(operation.Kind) && live.Find(adopted.ClusterId) is not null;
        if (adopted.CancelledBy is { } by)
            run.Cancel(by); // before the next step, which it was meant to prevent
        return canGoOn ? _resumables[operation.Kind].ResumeAsync(run) : throw Abandoned();
    }

    internal static OperationFailedException Abandoned() =>
        new($"The portal that tracked this operation has stopped. Check the cluster's status for the result.");

    [LoggerMessage(LogLevel.Information, "Resuming {Kind} of {Subject}, which another portal left unfinished")]
    private static partial void Adopted(ILogger log, string kind, string subject);
}
