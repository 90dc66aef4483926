using ClusterPortal.Agent.Operations.Editing;
using ClusterPortal.Server.Alerts;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Operations;

/// <summary>The silence of a node that is out of service. A node has at most one, and one that a user has set is left alone.</summary>
public sealed class NodeSilences(SilenceService silences, AlertStore alerts, TimeProvider time)
{
    /// <summary>The reason by which a silence is known to belong to the action.</summary>
    private const string Reason = OperationKind.OutOfService;

    /// <summary>Follows an action. If it takes a node out of service or returns it, this sets or ends the node's silence too.</summary>
    internal async Task AroundAsync(OperationRun run, LiveCluster cluster, Func<Task> follow)
    {
        // A real server without an agent needs no silence, because a drained server raises no alert.
        if (run.Now.Kind == OperationKind.OutOfService && cluster.Head.Topology.Nodes.Any(node => node.Name == run.Now.Subject))
            await StartAsync(run, cluster.Head);
        var hasFailed = false;
        try
        {
            await follow();
        }
        catch (OperationFailedException)
        {
            hasFailed = true;
            throw;
        }
        finally
        {
            // The silence also ends after a failure, because a node that still serves, or does not come back, is worth an alert.
            var isInService = ServiceEdits.RecordOf(cluster.Head.Topology, run.Now.Subject) is null;
            if (run.Now.Kind is OperationKind.InService or OperationKind.OutOfService && (hasFailed || isInService))
                await EndAsync(run, cluster.Head);
        }
    }

    private async Task StartAsync(OperationRun run, ClusterHead cluster)
    {
        var node = run.Now.Subject;
        if (await FindAsync(cluster, node) is { Reason: not Reason } theirs)
        {
            var minutes = Math.Ceiling((theirs.Until - time.GetUtcNow()).TotalMinutes);
            run.Find([$"The alerts of {node} keep the silence that {theirs.By} has set. It ends in {minutes:0} min."]);
            return;
        }

        var started = await silences.StartAsync(run.Now.By, cluster.Name, node, ActionDefaults.SilenceMinutes, Reason, run.Ending);
        if (started.Error is { } error)
            throw new OperationFailedException($"{error.Message}");
        run.Find([Announcement(node)]);
    }

    private static Sentence Announcement(string node) =>
        $"The alerts of {node} are silenced until it returns, for at most {ActionDefaults.SilenceMinutes} minutes.";

    private async Task EndAsync(OperationRun run, ClusterHead cluster)
    {
        var node = run.Now.Subject;

        // The findings are read after the action's end, when an undone or withdrawn one has no silence any more.
        var announcement = Announcement(node).ToString();
        run.Tell(now => now with { Findings = [.. now.Findings.Where(finding => finding != announcement)] });
        if (await FindAsync(cluster, node) is { Reason: Reason })
            await silences.EndAsync(run.Now.By, cluster.Name, node, CancellationToken.None);
    }

    private async Task<AlertSilence?> FindAsync(ClusterHead cluster, string node)
    {
        var stored = await alerts.ReadAsync(cluster.Id, CancellationToken.None);
        return stored.Silences.FirstOrDefault(silence => silence.Node == node && silence.Until > time.GetUtcNow());
    }
}
