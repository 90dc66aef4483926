using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Groups;

/// <summary>This node's groups as operators see them.</summary>
internal static class GroupStatus
{
    /// <param name="started">When this agent started.</param>
    public static GroupReport Of(LocalGroup group, Instant started, Instant now)
    {
        var failures = group.Failures;
        var report = new GroupReport
        {
            Group = group.Name,
            State = group.State,
            FailCount = failures.Count,
            FailedResource = failures.Count > 0 ? failures.Resource : null,
            CopyAdopted = group.Probe.Adopted?.Until > now ? true : null,
            Error = Sentence.TextOrNull(failures.Error),
            RunsUpTo = RunsInPart(group) ? group.Resources[group.Established.Count - 1].Name : null,
            DeferredEdit = group.DeferredEdit,
            HoldRemainingMs = group.Hold is { } hold ? Math.Max(0, (long)Math.Ceiling((hold.Until - now).TotalSeconds)) * 1_000 : null,
        };
        if (group is { Serves: true, DeferredEdit: null, Span: not null, Declared: { } declared })
            report = WithGaps(report, group, declared.Resources);
        if (failures.Error is null && group.Established.FailedAppend is { } append)
            return With(append.Resource, append.Error, append.Count, append.At);
        if (failures.Error is null && group.State == GroupState.Starting && failures.Retried is var (error, count))
            return With(failures.Resource, error, count, failures.At);
        return failures is { Count: > 0, StopsEverywhere: false }
            ? With(failures.Resource, failures.Error, failures.Count, failures.At) with { Crashed = failures.HasCrashed ? true : null }
            : report;

        GroupReport With(string? resource, Sentence? reason, int times, Instant at) => report with
        {
            FailedResource = resource,
            Error = Sentence.TextOrNull(reason),
            Failures = times,
            FailedAtUptimeMs = (long)(at - started).TotalMilliseconds,
        };
    }

    public static IEnumerable<string> Warnings(LocalGroups groups) => groups.All.Select(group => group switch
    {
        { IsLive: true, Declared.Disabled: true } when groups.IsUnmanaged(group) =>
            NodeWarning.Of(NodeWarning.EditDeferred, $"{group.Name} was told to stop, but runs until the cluster manages it again."),
        { DeferredEdit: not null } =>
            NodeWarning.Of(NodeWarning.EditDeferred, $"{group.Name} keeps its previous resources until the cluster manages it again."),
        _ => null,
    }).OfType<string>();

    /// <summary>During a <see cref="VipEdit"/>, the group's own order is not the declared one.</summary>
    private static GroupReport WithGaps(GroupReport report, LocalGroup group, IReadOnlyList<Resource> declared)
    {
        var running = group.Resources.Take(group.Established.Count).Select(resource => resource.Identity).ToHashSet(StringComparer.Ordinal);
        var span = declared.Reverse().SkipWhile(resource => !running.Contains(resource.Identity)).Reverse().ToList();
        var missing = span.Where(resource => !running.Contains(resource.Identity)).Select(resource => resource.Name).ToList();
        return report with
        {
            RunsUpTo = span.LastOrDefault()?.Name ?? report.RunsUpTo,
            MissingVips = missing.Count > 0 ? missing : null,
        };
    }

    private static bool RunsInPart(LocalGroup group) => group is { Serves: true, DeferredEdit: null }
        && (group.State != GroupState.Started || group.Established.Count < group.Declared?.Resources.Count);
}
