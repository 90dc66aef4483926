using System.Text;
using ClusterPortal.Server.Access;
using ClusterPortal.Server.Agents;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Operations;

/// <summary>Plays with the demonstration's machines through its FIFO.</summary>
public sealed class DemonstrationService(LiveClusters live, AuditLog audit, PortalEvents events, DemonstrationOptions demonstration)
{
    public static readonly IReadOnlyList<string> Verbs = ["kill", "start", "cut", "plug", "kill-agent", "stop-web", "start-web"];

    private static readonly TimeSpan FifoTimeout = TimeSpan.FromSeconds(3);

    /// <summary>Writes one line. Only names of the topology and known verbs ever get there.</summary>
    public async Task<Answer<bool>> DoAsync(Actor actor, string cluster, string verb, string node, CancellationToken cancellationToken)
    {
        if (live.Find(cluster)?.Head is not { } head)
            return Answers.NoCluster<bool>(cluster);
        if (demonstration.Control is not { } fifo)
            return Answers.Not<bool>(Codes.NotFound, $"This portal was started without the demo cluster.");
        if (!demonstration.Controls(head.Name))
            return Answers.Not<bool>(Codes.NotFound, $"{head.Name} is not the demo cluster.");
        if (!Verbs.Contains(verb, StringComparer.Ordinal))
            return Invalid("/verb", "unknown-verb", $"\"{verb}\" must be one of: {string.Join(", ", Verbs)}.");
        if (head.Topology.Nodes.All(n => n.Name != node))
            return Invalid("/node", "unknown-node", $"Cluster \"{head.Name}\" has no node \"{node}\". It has: {string.Join(", ", head.Topology.Nodes.Select(n => n.Name))}.");
        events.Say(head.Id, EventKind.OperatorAction, EventSeverity.Warning, ("verb", verb), ("target", node), ("by", actor.Name));
        var isWritten = await TryWriteAsync(fifo, $"{verb} {node}\n", cancellationToken);
        await audit.TryWriteAsync(actor.Name, AuditAction.Demonstration, cluster, $"{verb} {node}", isWritten ? "ok" : Codes.Unreachable, cancellationToken);
        return isWritten ? Answers.Ok(true) : Answers.Not<bool>(Codes.Unreachable, $"The demo is not running.");
    }

    private static Answer<bool> Invalid(string pointer, string code, Sentence message) => Answers.Not<bool>(Codes.Invalid, message, [ValidationProblem.Of(pointer, code, message)]);

    /// <summary>Opening a FIFO waits for a reader: that wait is left to a thread of its own and given up on.</summary>
    private static async Task<bool> TryWriteAsync(string fifo, string line, CancellationToken cancellationToken)
    {
        if (!File.Exists(fifo))
            return false;
        var writing = Task.Factory.StartNew(
            () =>
            {
                // A line is far below PIPE_BUF, so it is written whole (pipe(7)).
                using var stream = new FileStream(fifo, new FileStreamOptions { Mode = FileMode.Open, Access = FileAccess.Write, BufferSize = 0 });
                stream.Write(Encoding.UTF8.GetBytes(line));
            },
            CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        try
        {
            await writing.WaitAsync(FifoTimeout, cancellationToken);
            return true;
        }
        catch (Exception e) when (e is TimeoutException or IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
