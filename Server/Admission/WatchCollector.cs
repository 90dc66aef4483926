using System.Security.Cryptography;
using System.Text;
using ClusterPortal.Server.Agents;
using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.CutOver;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Admission;

/// <summary>Keeps the topology of a watched cluster in step with its machines and their files, until a person edits it.</summary>
public sealed class WatchCollector(AgentCommands agents, RevisionStore revisions, ClusterLoader loader)
{
    private const int MostRevisionsBack = 100;

    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(5);

    /// <summary>Returns the digest of the machines and files that the topology now follows.</summary>
    /// <param name="machines">All that are enrolled, in order.</param>
    /// <param name="followed">What the last call returned. Files that have not changed since are not imported again.</param>
    public async Task<string> CollectAsync(
        ClusterHead head, IReadOnlyList<string> machines, string followed, CancellationToken cancellationToken)
    {
        if (await IsEditedAsync(head, cancellationToken))
            return followed;
        var answers = await Task.WhenAll(machines.Select(machine => AskAsync(head.Id, machine, cancellationToken)));
        // A node that is down must not drop out of the cluster.
        if (answers.Any(answer => !answer.Answered && head.Topology.Nodes.Any(node => node.Name == answer.Machine)))
            return followed;
        var present = answers.Where(answer => answer.Answered).ToList();
        var digest = Digest(present);
        if (digest == followed || present.Count == 0)
            return followed;
        var next = Next(head.Topology, present);
        var whole = SecretMark.AddTo(next with { Alerts = head.Topology.Alerts }, head.MarksSince(0));
        return await TrySaveAsync(head, whole, cancellationToken) ? digest : followed;
    }

    private static ClusterTopology Next(ClusterTopology now, List<MachineFiles> present)
    {
        var machines = present.ConvertAll(one => one.Machine);
        var read = WatchedTopology.OfFiles(now.Name, machines, [.. present.SelectMany(one => one.Files)]);
        if (read.Incomplete != true || !WatchedTopology.HasExactly(now, machines))
            return read;
        // A machine sends no files while its software is switched off. That is a fault to show, and no change of the cluster.
        if (now.Incomplete != true && present.Exists(one => one.Files.Count == 0))
            return now;
        // The software may still run with the files as they were before they broke.
        var losesVips = WatchedTopology.VipsOf(read).Count() < WatchedTopology.VipsOf(now).Count();
        return losesVips ? now with { Incomplete = true } : read;
    }

    private static string Digest(List<MachineFiles> present)
    {
        var parts = present.SelectMany(one => one.Files.Select(Line).Prepend(one.Machine));
        return Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\n', parts))));

        static string Line(ImportFile file) => $"{file.Name} {Convert.ToHexString(SHA256.HashData(file.Content))}";
    }

    private static string WithoutAlerts(ClusterTopology topology) => CanonicalJson.Write(topology with { Alerts = new() });

    /// <summary>Choosing who gets the alerts does not count, because that is part of watching.</summary>
    private async Task<bool> IsEditedAsync(ClusterHead head, CancellationToken cancellationToken)
    {
        var newest = await revisions.ListAsync(head.Id, before: head.Revision.Number + 1, MostRevisionsBack, cancellationToken);
        if (newest.FirstOrDefault(revision => revision.By == RevisionStore.Collector) is not { } collected)
            return true;
        if (collected.Number == head.Revision.Number)
            return false;
        var stored = await revisions.FindAsync(head.Id, collected.Number, cancellationToken);
        return WithoutAlerts(stored!.Value.Topology) != WithoutAlerts(head.Topology);
    }

    private async Task<MachineFiles> AskAsync(Guid cluster, string machine, CancellationToken cancellationToken)
    {
        var command = new AgentCommand(Guid.Empty, CutOverStep.Verb) { Step = CutOverStep.Collect };
        var result = await agents.AskAsync(cluster, machine, command, AnswerWithin, cancellationToken);
        return result.Value?.CutOver is { Report: not null } answer
            ? new(machine, Answered: true, [.. answer.Files.Select(file => file with { Name = $"{machine}/{file.Name.TrimStart('/')}" })])
            : new(machine, Answered: false, []);
    }

    /// <summary>It needs no plan and no turn: observers run nothing, and an edit or a take-over that comes first refuses it.</summary>
    private async Task<bool> TrySaveAsync(ClusterHead head, ClusterTopology topology, CancellationToken cancellationToken)
    {
        var why = Sentence.Text($"imported from the nodes");
        var commit = new Commit(head.Name, topology, head.ETag, RevisionStore.Collector, why, AuditAction.Collect)
        {
            Refusal = locked => locked.IsWatched ? null : PortalError.Of(Codes.Conflict, WatchedTopology.NameTaken(head.Name)),
        };
        var result = await revisions.CommitAsync(commit, cancellationToken);
        if (result is CommitResult.Committed committed)
            await loader.TakeAsync(committed.Head);
        return result is CommitResult.Committed or CommitResult.Unchanged;
    }

    private sealed record MachineFiles(string Machine, bool Answered, IReadOnlyList<ImportFile> Files);
}
