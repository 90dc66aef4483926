using System.Text.Json;
using ClusterPortal.Agent.Host.Peers.Relay;
using ClusterPortal.Agent.Operations.History;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Client.Shell.Views;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Cli;

/// <summary>The last failovers, as the members that answer know them.</summary>
/// <param name="Moves">Newest first.</param>
/// <param name="Missing">The nodes whose facts it lacks.</param>
internal sealed record FailoverHistory(IReadOnlyList<FailoverStory> Moves, IReadOnlyList<string> Missing)
{
    public static FailoverHistory Read(string state, ClusterStatus status)
    {
        var answers = Members.ThroughAgent(state).Facts([.. status.Nodes.Where(node => node.Connected).Select(node => node.Name)]);
        var events = from answer in answers
                     from e in answer.Value
                     select new ClusterEvent(e.Order, status.Cluster.Name, answer.Key, e.Order, e.At, e.Kind, e.Severity, e.Data);
        var missing = status.Topology.Nodes.Select(node => node.Name).Where(node => !answers.ContainsKey(node));
        return new(MemberFailovers.Of([.. events], status.Topology), [.. missing]);
    }

    public void Print(Printer printer)
    {
        var document = JsonSerializer.SerializeToNode(Moves, ContractJson.Default.IReadOnlyListFailoverStory)!;
        printer.Print(document, () => FailoverView.Lines(Moves));
        if (Missing.Count > 0)
            Terminal.Note($"The list may be incomplete. Not answering: {string.Join(", ", Missing)}.");
    }

    /// <summary>The line that ends <c>status</c>; empty if no group has moved.</summary>
    public string LastMove()
    {
        if (Moves.FirstOrDefault(move => move.Finished && move.From != move.To) is not { } last)
            return "";
        var downtime = FailoverView.Downtime(last) ?? "unknown";
        var move = $"{last.Group} from {last.From} to {last.To} ({last.Cause})";
        return Terminal.Safe($"last move   {Wording.Time(last.StartedAt)}: {move}, downtime {downtime}") + "\n";
    }
}
