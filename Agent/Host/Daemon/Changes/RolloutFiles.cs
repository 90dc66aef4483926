using ClusterPortal.Agent.Host.Platform.Storage;
using ClusterPortal.Agent.Operations.Rollouts;
using Microsoft.Extensions.Logging;

namespace ClusterPortal.Agent.Host.Daemon.Changes;

/// <summary>Keeps the rollouts that are under way beside the revisions. On a disk that fails, a rollout goes on in memory.</summary>
internal sealed partial class RolloutFiles(string folder, TimeProvider time, ILogger log)
{
    public void Store(RolloutStart start, RolloutProgress progress) => Try(() =>
    {
        var file = Path.Combine(folder, $"rollout-{start.Hash}.json");
        if (progress.IsOver)
            File.Delete(file);
        else
            AtomicFile.WriteJson(file, new StoredRollout(start, progress, time.GetUtcNow()), RolloutJson.Default.StoredRollout);
    });

    /// <summary>Deletes those that are damaged or too old.</summary>
    public List<StoredRollout> Unfinished()
    {
        var unfinished = new List<StoredRollout>();
        Try(() =>
        {
            foreach (var file in Directory.GetFiles(folder, "rollout-*.json"))
            {
                var stored = AtomicFile.ReadJson(file, RolloutJson.Default.StoredRollout).Value;
                if (stored is not null && (time.GetUtcNow() - stored.At).Duration() < Rollout.LongestAbsence)
                {
                    unfinished.Add(stored);
                    continue;
                }

                LogDropped(log, file);
                File.Delete(file);
            }
        });
        return unfinished;
    }

    [LoggerMessage(LogLevel.Warning, "the rollout in {File} is too old or damaged, so its change stays as it is")]
    private static partial void LogDropped(ILogger log, string file);

    [LoggerMessage(LogLevel.Warning, "a rollout cannot outlast a restart of the agent: {Reason}")]
    private static partial void LogUnusable(ILogger log, string reason);

    private void Try(Action access)
    {
        try
        {
            access();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            LogUnusable(log, e.Message);
        }
    }
}
