using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status.Diagnosis;

namespace ClusterPortal.Server.Alerts;

/// <summary>Lets an operator tell the others that they have taken an alert on.</summary>
public sealed class AcknowledgementService(LiveClusters live, AcknowledgementStore acknowledgements, AlertStore alerts, TimeProvider time)
{
    /// <param name="key">Such as <c>node-lost:lb1</c>; empty for all open alerts.</param>
    public async Task<Answer<ClusterAlerts>> GiveAsync(
        string by, string cluster, string key, string note, CancellationToken cancellationToken)
    {
        if (live.Find(cluster)?.Head is not { } head)
            return Answers.NoCluster<ClusterAlerts>(cluster);
        if (note.Length > AlertSilence.LongestReason || note.Any(char.IsControl))
        {
            return Answers.Not<ClusterAlerts>(Codes.Invalid,
                $"The note must be one line of at most {AlertSilence.LongestReason} characters.");
        }

        var open = (await alerts.ReadAsync(head.Id, cancellationToken)).Open;
        if (open.Count == 0)
            return Answers.Not<ClusterAlerts>(Codes.NotFound, $"Cluster \"{cluster}\" has no open alert.");
        var meant = open.Where(alert => key.Length == 0 || alert.Key == key).ToList();
        if (meant.Count == 0)
            return Answers.Not<ClusterAlerts>(Codes.NotFound, $"The alert \"{key}\" is not open. These are: {Keys(open)}.");

        var detail = $"{Keys(meant)} {note}".TrimEnd();
        await acknowledgements.SetAsync(head, meant, new(by, time.GetUtcNow(), note), detail, cancellationToken);
        return Answers.Ok(await alerts.ReadAsync(head.Id, cancellationToken));
    }

    private static string Keys(IEnumerable<ClusterAlert> listed) => Finding.Some(listed.Select(alert => alert.Key));
}
