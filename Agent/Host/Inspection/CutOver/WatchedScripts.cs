using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.CutOver;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Inspection.CutOver;

/// <summary>Reports keepalived's results of its tracked scripts as the conditions that the import has made of them.</summary>
internal static class WatchedScripts
{
    private const int Most = 100;

    /// <param name="earlier">The previous result, which dates the states that have not changed.</param>
    public static List<ConditionReport> Of(
        IEnumerable<ScriptResult> results, ClusterTopology topology, List<ConditionReport> earlier, DateTimeOffset now)
    {
        var reports = from result in results.Take(Most)
                      where topology.Groups.Any(declared => declared.Name == result.Group)
                      let state = StateOf(result)
                      let known = earlier.Find(one => (one.Group, one.Name, one.State) == (result.Group, result.Name, state))
                      select known ?? new() { Group = result.Group, Name = result.Name, Kind = "script", State = state, Since = now };
        return [.. reports];
    }

    private static ConditionState StateOf(ScriptResult result) => result.Succeeds switch
    {
        true => ConditionState.Passing,
        false => ConditionState.Failing,
        null => ConditionState.Pending,
    };
}
