using System.Text.Json;
using ClusterPortal.Server.Agents;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live;
using ClusterPortal.Server.Topologies;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using Microsoft.AspNetCore.Http.Json;
using Microsoft.Extensions.Options;

namespace ClusterPortal.Server.Support;

/// <summary>Gathers what the portal and the nodes know about a cluster into one archive, without secrets.</summary>
public sealed class SupportReport(
    AgentCommands commands, EventStore events, RevisionStore revisions, ExportService exports, IOptions<JsonOptions> json,
    TimeProvider time)
{
    private const int MostFilesOfANode = 32;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    /// <summary>A node's journal may reach back for months.</summary>
    private static readonly RevisionDepth History = new(Revisions: 10_000, Characters: 64_000_000);

    private readonly JsonSerializerOptions _readable = new(json.Value.SerializerOptions) { WriteIndented = true };

    public async Task<(string Name, byte[] Content)> WriteAsync(LiveCluster cluster, CancellationToken cancellationToken)
    {
        var (head, status, now) = (cluster.Head, cluster.Snapshots.Now, time.GetUtcNow());
        var nodes = await Task.WhenAll(status.Nodes.Select(node => OfNodeAsync(cluster, node.Name, cancellationToken)));
        var history = await events.PageAsync(head.Id, head.Name, new(Limit: EventStore.MaxPage), cancellationToken);
        var topology = await exports.ExportAsync(head.Name, "yaml", revision: null, cancellationToken);
        var secrets = cluster.Redactor.WithFormer(await revisions.FormerSecretsAsync(head, after: 0, History, cancellationToken));
        SupportFile[] reported =
        [
            new("problems.json", JsonSerializer.Serialize(ClusterView.Of(status).Problems, _readable)),
            new("status.json", JsonSerializer.Serialize(status, _readable)),
            new("events.json", JsonSerializer.Serialize(history.Events, _readable)),
            .. nodes.SelectMany(own => own),
        ];
        SupportFile[] files =
        [
            .. (topology.Value ?? []).Select(file => new SupportFile(file.Name, file.Text)),
            .. reported.Select(file => SupportMask.Clean(file, secrets, _readable)),
        ];
        var name = SupportArchive.NameOf(head.Name, now);
        return (name + SupportArchive.Extension, SupportArchive.Pack(name, files, now));
    }

    /// <summary>A node chooses its files' names, and must not lead tar out of its folder.</summary>
    private static bool IsPlain(string name) =>
        name is { Length: > 0 and <= 64 } && name[0] != '.' && name.All(c => char.IsAsciiLetterOrDigit(c) || c is '.' or '-');

    private async Task<IEnumerable<SupportFile>> OfNodeAsync(LiveCluster cluster, string node, CancellationToken cancellationToken)
    {
        var answer = await commands.AskAsync(cluster.Head.Id, node, new(Guid.Empty, SupportArchive.Verb), Patience, cancellationToken);
        var why = answer.Value is null ? "is not connected, or did not answer in time" : "is too old to supply its files";
        var files = answer.Value?.Files
            ?? [new("missing.txt", $"The agent of {node} {why}. On that node, run: clusterportal-agent report\n")];
        return files.Where(file => IsPlain(file.Name)).Take(MostFilesOfANode)
            .Select(file => new SupportFile($"nodes/{node}/{file.Name}", file.Text));
    }
}
