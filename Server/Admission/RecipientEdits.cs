using ClusterPortal.Server.Access;
using ClusterPortal.Server.Alerts;
using ClusterPortal.Server.Live;
using ClusterPortal.Server.Topologies;
using ClusterPortal.Shared.Alerting;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Admission;

/// <summary>Adds or removes one recipient of alerts. It edits the stored topology, because masked webhooks of a host look alike.</summary>
public sealed class RecipientEdits(LiveClusters live, AdmissionService admission)
{
    public async Task<Answer<RevisionInfo>> AddAsync(Actor actor, string cluster, string address, CancellationToken cancellationToken)
    {
        if (live.Find(cluster)?.Head is not { } head)
            return Answers.NoCluster<RevisionInfo>(cluster);
        var parsed = Recipient.Parse(address, head.Topology);
        if (parsed.Value is not { } added)
            return new(null, parsed.Error);
        if (Recipient.Of(head.Topology).Contains(added))
            return Answers.Not<RevisionInfo>(Codes.Conflict, $"{added.Shown} is a recipient already.");
        var topology = head.Topology with { Alerts = added.AddTo(head.Topology.Alerts) };
        var why = Sentence.Text($"add a recipient of alerts");
        return await SaveAsync(new(actor, cluster, topology, head.ETag, why), cancellationToken);
    }

    /// <param name="index">Among the mail addresses and then the webhooks of the revision that the ETag names.</param>
    public async Task<Answer<RevisionInfo>> RemoveAsync(
        Actor actor, string cluster, int index, string etag, CancellationToken cancellationToken)
    {
        if (live.Find(cluster)?.Head.Topology is not { Alerts: var alerts } topology)
            return Answers.NoCluster<RevisionInfo>(cluster);
        var rest = alerts with
        {
            Mail = [.. alerts.Mail.Where((_, i) => i != index)],
            Webhooks = [.. alerts.Webhooks.Where((_, i) => alerts.Mail.Count + i != index)],
        };
        var why = Sentence.Text($"remove a recipient of alerts");
        return await SaveAsync(new(actor, cluster, topology with { Alerts = rest }, etag, why), cancellationToken);
    }

    /// <summary>Nobody has seen a plan, and after an unfinished rollout even this revision can restart a group.</summary>
    private async Task<Answer<RevisionInfo>> SaveAsync(TopologyEdit edit, CancellationToken cancellationToken) =>
        (await admission.SaveAsync(edit, new(Allowance.None), cancellationToken)).Answer;
}
