using System.Text.Json;
using ClusterPortal.Agent.Operations.WhatIf;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Readiness;

/// <summary>The reports to expect after a change: what it adds or alters is assumed to work, and the rest stays as it is.</summary>
internal static class DraftStatus
{
    public static ClusterStatus Of(
        ClusterStatus status, ClusterTopology before, ClusterTopology draft, IReadOnlyList<PredictedGroup> groups)
    {
        var anyReport = ClusterView.Of(status).Reports.Count > 0;
        var samePaths = draft.Paths.Where(p => before.Paths.Contains(p) && SameAddresses(before, draft, p.Name))
            .Select(p => p.Name).ToHashSet(StringComparer.Ordinal);
        var devices = Secrets.Hide(before).FenceDevices.Select(Text).ToHashSet(StringComparer.Ordinal);
        var sameDevices = Secrets.Hide(draft).FenceDevices.Where(d => devices.Contains(Text(d)))
            .Select(d => d.Name).ToHashSet(StringComparer.Ordinal);
        var readdressed = draft.Nodes.Where(node => before.Nodes.Any(old => old.Name == node.Name
            && !(old.Addresses.SequenceEqual(node.Addresses) && before.Paths.SequenceEqual(draft.Paths))))
            .Select(node => node.Name).ToHashSet(StringComparer.Ordinal);
        return status with
        {
            Topology = draft,
            Nodes = [.. draft.Nodes.Select(node => status.Nodes.FirstOrDefault(n => n.Name == node.Name) is { } known
                ? known with { Report = known.Report is { } report ? Changed(report) : null }
                : new() { Name = node.Name, Connected = anyReport, ReportedAt = status.At, Report = Joined(node.Name, status.At) })],
        };

        NodeReport Changed(NodeReport report) => report with
        {
            Membership = report.Membership with
            {
                Standby = report.Membership.Standby && !before.Nodes.Any(n => n.Name == report.Node && n.Standby),
            },
            Groups = [.. groups.Select(g => new GroupReport
            {
                Group = g.Group,
                State = g.After == report.Node ? GroupState.Started : GroupState.Stopped,
                FailCount = report.Groups.FirstOrDefault(r => r.Group == g.Group)?.FailCount ?? 0,
            })],
            Conditions = [.. KnownConditions.Unchanged(report.Conditions, before, draft)],
            Peers = [.. report.Peers.Select(p => p with
            {
                Up = p.Up || (ClusterView.Of(status).IsReporting(p.Node) && readdressed.Overlaps([p.Node, report.Node])),
                Paths = [.. p.Paths.Where(path => samePaths.Contains(path.Path))],
            })],
            FenceDevices = [.. report.FenceDevices.Where(f => sameDevices.Contains(f.Device))],
        };
    }

    private static NodeReport Joined(string node, DateTimeOffset at) =>
        new() { Node = node, Incarnation = "", Sequence = 0, At = at, AgentVersion = "" };

    private static bool SameAddresses(ClusterTopology before, ClusterTopology draft, string path) => draft.Nodes.All(node =>
        before.Nodes.FirstOrDefault(n => n.Name == node.Name) is not { } old
        || old.Addresses.FirstOrDefault(a => a.Path == path) == node.Addresses.FirstOrDefault(a => a.Path == path));

    private static string Text(FenceDevice device) => JsonSerializer.Serialize(device, ContractJson.Default.FenceDevice);
}
