using System.Text.Json;
using ClusterPortal.Agent.Host.Health.Conditions;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Agent.Linux.Processes;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Inspection.Readiness;

/// <summary>Checks a draft's new conditions once.</summary>
internal static class DraftConditions
{
    /// <summary>Within the time of the whole draft's check.</summary>
    private static readonly TimeSpan Longest = TimeSpan.FromSeconds(3);

    /// <summary>Leaves out those with a hidden secret, those that need more time, and programs unless the draft may run them.</summary>
    public static async Task<List<(DraftCondition Asked, ConditionReport Result)>> TryAsync(DraftCheck draft, IKernel kernel)
    {
        var asked = (draft.Conditions ?? []).Take(DraftCondition.Most)
            .Where(one => (draft.RunsPrograms == true || !RunsProgram(one.Condition)) && !IsMasked(one.Condition)).ToList();
        var readings = await Task.WhenAll(asked.Select(one => Threads.Call(
            "condition", () => Read(one.Condition, kernel))));
        return [.. asked.Zip(readings).Where(one => one.Second is not null)
            .Select(one => (one.First, ConditionEffect.Of(one.First.Group, one.First.Condition, one.Second)))];
    }

    /// <param name="known">A missing program or interface is reported once.</param>
    public static List<DraftFinding> Findings(
        IEnumerable<(DraftCondition Asked, ConditionReport Result)> tried, IEnumerable<DraftFinding> known) =>
    [
        .. from one in tried
           where one.Result.State == ConditionState.Failing && one.Asked.Condition.Leader != true
               && !known.Any(finding => finding.Pointer.StartsWith(one.Asked.Pointer + "/", StringComparison.Ordinal))
           select new DraftFinding(one.Asked.Pointer, DraftFinding.CheckFails,
               Sentence.Text($"the condition {one.Result.Name} fails ({Sentence.Reported(one.Result.Detail)})"), DraftEffect.None),
    ];

    private static bool RunsProgram(NodeCondition condition) =>
        condition is ScriptCondition or CheckCondition { Check.Type: CheckType.Command };

    private static bool IsMasked(NodeCondition condition) =>
        JsonSerializer.Serialize(condition, ContractJson.Default.NodeCondition).Contains(TopologyDiff.Blot, StringComparison.Ordinal);

    private static Reading? Read(NodeCondition condition, IKernel kernel)
    {
        var (isCut, began) = (condition.Timeout > Longest, LeaseClock.Now);
        var probe = new ConditionProbe(isCut ? condition with { TimeoutMs = (int)Longest.TotalMilliseconds } : condition, kernel);
        var reading = probe.Read(CancellationToken.None);
        return isCut && !reading.Passes && LeaseClock.Now - began > 0.9 * Longest ? null : reading;
    }
}
