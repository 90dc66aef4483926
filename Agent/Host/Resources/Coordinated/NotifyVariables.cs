using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Promotion;

namespace ClusterPortal.Agent.Host.Resources.Coordinated;

/// <summary>A transition as Pacemaker describes it to an OCF agent, in notifications and in the actions themselves.</summary>
internal static class NotifyVariables
{
    private static readonly (string Name, CopyMarks Mark)[] Lists =
    [
        ("active", CopyMarks.WasPrimary | CopyMarks.WasSecondary), ("start", CopyMarks.Starts), ("stop", CopyMarks.Stops),
        ("promote", CopyMarks.Promotes), ("demote", CopyMarks.Demotes), ("master", CopyMarks.WasPrimary),
        ("promoted", CopyMarks.WasPrimary), ("slave", CopyMarks.WasSecondary), ("unpromoted", CopyMarks.WasSecondary),
    ];

    /// <summary>The names lack their prefix, OCF_RESKEY_CRM_meta_.</summary>
    /// <param name="candidates">A node's position here is the number of its copy.</param>
    public static IEnumerable<(string Name, string Value)> Of(
        CloneStep step, string clone, List<string> candidates, IEnumerable<string> all)
    {
        var numbered = candidates.Union(step.Nodes.Keys, StringComparer.Ordinal).ToList();
        foreach (var (name, mark) in Lists)
        {
            var nodes = numbered.FindAll(node => step.Has(node, mark));
            yield return ($"notify_{name}_uname", Words(nodes));
            yield return ($"notify_{name}_resource", Words(nodes.Select(Copy)));
        }

        yield return ("notify_inactive_resource", Words(candidates.Where(node => !step.Has(node, Lists[0].Mark)).Select(Copy)));
        yield return ("notify_available_uname", Words(candidates));
        yield return ("notify_all_uname", Words(all));
        if (step.Stage == StepStage.Act)
            yield break;
        var isPre = step.Stage == StepStage.Pre;
        yield return ("notify_type", isPre ? "pre" : "post");
        yield return ("notify_key_type", isPre ? "pre" : "post");
        yield return ("notify_operation", AgentCall.VerbOf(step.Action));
        yield return ("notify_key_operation", AgentCall.VerbOf(step.Action));

        string Copy(string node) => $"{clone}:{numbered.IndexOf(node)}";
    }

    /// <summary>An empty list is one space, and the pgsql agent tests for that.</summary>
    private static string Words(IEnumerable<string> words) => string.Join(' ', words.DefaultIfEmpty(" "));
}
