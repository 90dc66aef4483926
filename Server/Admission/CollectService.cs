using ClusterPortal.Server.Access;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live;
using ClusterPortal.Server.Operations;
using ClusterPortal.Server.Topologies;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.CutOver;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Admission;

/// <summary>
/// Imports the predecessor's files from the observing nodes as a new revision. The files hold secrets, so only the report is returned.
/// </summary>
public sealed class CollectService(
    LiveClusters live, AdmissionService admission, CutOverService cutOver, TopologyService topologies, AuditLog audit)
{
    public async Task<Answer<ImportReport>> CollectAsync(
        Actor actor, string cluster, CollectRequest request, bool dryRun, CancellationToken cancellationToken)
    {
        if (live.Find(cluster) is not { } there)
            return Answers.NoCluster<ImportReport>(cluster);
        var (head, status) = (there.Head, there.Snapshots.Now);
        if (Refusal(status) is { } refusal)
            return Answers.Not<ImportReport>(Codes.Conflict, refusal);
        var files = await FilesAsync(status, cancellationToken);
        await audit.TryWriteAsync(actor.Name, AuditAction.Collect, cluster, $"{cluster}", files.Error?.Message ?? "ok", cancellationToken);
        var preview = files.Error is not null ? new(null, files.Error) : ImportService.Read(new ImportRequest
        {
            Name = head.Name,
            Files = files.Value!,
            Timing = request.Timing,
            AcceptSplitRisk = request.AcceptSplitRisk || head.IsWatched || head.Topology.Quorum.AcceptSplitRisk,
            Voters = request.Voters ?? [],
            Answers = request.Answers ?? new Dictionary<string, string>(StringComparer.Ordinal),
        });
        if (preview.Value is not { } read)
            return preview;
        if (read.Topology is { } collected) // the files know no marks, and nobody has entered their values
            read = read with { Topology = SecretMark.AddTo(collected, head.MarksSince(0)) };
        var report = read with { Problems = [.. read.Problems, .. Unnamed(status, read.Topology)] };
        if (!dryRun && await SaveAsync(actor, head, report, cancellationToken) is { } error)
            return new(null, error);
        return Answers.Ok(report with { Topology = report.Topology is { } topology ? Secrets.Hide(topology) : null });
    }

    private static Sentence? Refusal(ClusterStatus status)
    {
        if (!status.Nodes.Any(n => n.Report?.CutOver is { Observing: true }))
            return $"No node is observing, so there is no configuration to collect.";
        return status.Nodes.Any(n => n.Report?.Groups.Any(g => g.State != GroupState.Stopped) == true)
            ? (Sentence)$"The cluster already runs groups, and an import would replace its whole topology. Edit the topology instead."
            : null;
    }

    // An agent belongs to its node's name.
    private static IEnumerable<ValidationProblem> Unnamed(ClusterStatus status, ClusterTopology? imported) => status.Nodes
        .Where(node => node.Enrolled && imported?.Nodes.All(n => n.Name != node.Name) == true)
        .Select(node => ValidationProblem.Of("/nodes", "unknown-node",
            $"The files name no node {node.Name}, which is enrolled. Name it as a voter, or enrol it under the name that the files use."));

    private async Task<Answer<List<ImportFile>>> FilesAsync(ClusterStatus status, CancellationToken cancellationToken)
    {
        try
        {
            var observers = status.Nodes.Where(n => n.Report?.CutOver is { Observing: true }).Select(n => n.Name);
            var answers = await cutOver.Nodes(status.Cluster.Id, run: null, cancellationToken).RunAsync(CutOverStep.Collect, observers);
            List<ImportFile> files = [.. answers.SelectMany(a => a.Value.Files.Select(file => file with { Name = a.Key + file.Name }))];
            return files.Count > 0
                ? Answers.Ok(files)
                : Answers.Not<List<ImportFile>>(Codes.Conflict, $"No node is observing, so there is no configuration to collect.");
        }
        catch (CutOverException e)
        {
            return Answers.Not<List<ImportFile>>(Codes.Conflict, e.Reason);
        }
    }

    private async Task<PortalError?> SaveAsync(Actor actor, ClusterHead head, ImportReport report, CancellationToken cancellationToken)
    {
        if (report.Topology is not { } topology || report.Problems.Any(p => p.Severity == "error")
            || report.Lines.Any(l => l.Outcome == ImportOutcome.Error))
        {
            return Answers.Not<bool>(Codes.Invalid, $"The collected files cannot be imported as they are. A dry run shows why.",
                ProblemLimits.First(report.Problems)).Error;
        }

        var edit = new TopologyEdit(actor, head.Name, topology, head.ETag, Sentence.Text($"imported from the nodes"))
        {
            IsImported = true,
        };
        // Groups may have started while the nodes sent their files.
        var saved = await admission.InTurnAsync(head.Name,
            async () => live.Find(head.Id) is { } there && Refusal(there.Snapshots.Now) is { } refusal
                ? Answers.Not<RevisionInfo>(Codes.Conflict, refusal)
                : await topologies.SaveAsync(edit, cancellationToken),
            cancellationToken);
        return saved.Error;
    }
}
