using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Model;

/// <summary>A fence device beside what each node says of it: would it answer when it is needed?</summary>
/// <param name="Device">As declared.</param>
/// <param name="Words">Of nodes whose reports are fresh, in the topology's order.</param>
public sealed record FenceRow(FenceDevice Device, IReadOnlyList<(string Node, FenceReport Said)> Words)
{
    /// <summary>good: every node that tried reaches it; warn: some do; bad: none; unknown: none has tried.</summary>
    public string Grade => (Words.Count, Words.Count(w => w.Said.Ok)) switch
    {
        (0, _) => "unknown",
        (_, 0) => "bad",
        var (all, reached) => reached == all ? "good" : "warn",
    };

    /// <param name="node">Only devices that cut this node off; null: all.</param>
    public static IReadOnlyList<FenceRow> Of(ClusterStatus status, DateTimeOffset now, string? node = null) =>
    [
        .. status.Topology.FenceDevices
            .Where(d => node is null || d.Nodes.Contains(node, StringComparer.Ordinal))
            .Select(d => new FenceRow(d, [.. ClusterView.Of(status, now).Reports
                .SelectMany(r => r.FenceDevices.Where(f => f.Device == d.Name).Select(f => (r.Node, f)))])),
    ];
}
