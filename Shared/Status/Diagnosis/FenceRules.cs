using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Remedies;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Status.Diagnosis;

/// <summary>Fence devices that would fail when they are needed.</summary>
internal static class FenceRules
{
    /// <summary>In the data of a device that works from other nodes: the node whose fencing would fail at first.</summary>
    public const string Target = "target";

    public static IEnumerable<Finding> Of(ClusterView view) =>
        view.Status.Topology.FenceDevices.Select(device => Of(view, device)).OfType<Finding>();

    private static Finding? Of(ClusterView view, FenceDevice device)
    {
        var tests = view.Deciding.SelectMany(report => report.FenceDevices, (report, test) => (report.Node, Result: test))
            .Where(test => test.Result.Device == device.Name).ToList();
        var failed = tests.FindAll(test => !test.Result.Ok);
        if (failed.Count == 0)
            return null;
        if (failed.Count == tests.Count)
        {
            return Down(device, [.. failed.Select(test => test.Node)],
                $"The fence device {device.Name} works from no node: {failed[0].Result.Detail}");
        }

        var needed =
            from target in device.Nodes
            from test in failed
            where test.Node == FencerOf(view, target)
            let hasDeputy = tests.Exists(other => other.Result.Ok && other.Node != target)
            select Unusable(device, test.Node, target, test.Result, hasDeputy);
        return needed.FirstOrDefault();
    }

    private static Finding Unusable(FenceDevice device, string fencer, string target, FenceReport test, bool hasDeputy)
    {
        var detail = test.Detail;
        var message = hasDeputy
            ? (Sentence)$"Fencing {target} would be slow: {fencer} tries first, and {device.Name} does not work from there: {detail}"
            : (Sentence)$"{fencer} would have to fence {target}, but the fence device {device.Name} does not work from there: {detail}";
        return Down(device, [fencer], message) with { Data = [(Target, target)] };
    }

    /// <summary>The coordinator is the first to try. That is the remaining member with the highest priority.</summary>
    private static string? FencerOf(ClusterView view, string target) => view.Status.Topology.Nodes
        .Where(node => node.Name != target && view.Members.Contains(node.Name))
        .OrderByDescending(node => node.Priority).ThenBy(node => node.Name, StringComparer.Ordinal).FirstOrDefault()?.Name;

    private static Finding Down(FenceDevice device, IReadOnlyList<string> nodes, Sentence message) =>
        new(ProblemCode.FenceDeviceDown, ProblemSeverity.Warning, SubjectKind.FenceDevice, device.Name, message,
            ProblemRemedies.CheckFenceDevice)
        { Nodes = nodes };
}
