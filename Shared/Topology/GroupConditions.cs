namespace ClusterPortal.Shared.Topology;

/// <summary>The conditions of a group, including those that the first release stored in another form.</summary>
public static class GroupConditions
{
    private const string StoredPrefix = "check-";

    /// <summary>The order is the same on all nodes: heartbeats name a condition by its position.</summary>
    public static IReadOnlyList<NodeCondition> Of(Group group)
    {
        return group.Resources.Any(IsStoredScript)
            ? [.. group.Conditions ?? [], .. group.Resources.Where(IsStoredScript).Cast<CommandResource>().Select(AsCondition)]
            : group.Conditions ?? [];
    }

    /// <summary>
    /// The first release imported a vrrp_script as this resource. It stays in the document, whose hash older agents share, and is
    /// evaluated as a condition.
    /// </summary>
    public static bool IsStoredScript(Resource resource) =>
        resource is CommandResource { Exclusive: false, Monitor.Count: > 0, MonitorIntervalMs: > 0, OnFail: FailureAction.Restart }
        && OnlyMonitors(resource) && resource.Name.StartsWith(StoredPrefix, StringComparison.Ordinal);

    /// <summary>A command that starts nothing, so there is no stop to prove.</summary>
    public static bool OnlyMonitors(Resource resource) =>
        resource is CommandResource { Start: ["/bin/true" or "/usr/bin/true"], Stop: ["/bin/true" or "/usr/bin/true"] };

    private static ScriptCondition AsCondition(CommandResource script) => new()
    {
        Name = script.Name,
        Command = script.Monitor,
        IntervalMs = script.MonitorIntervalMs,
        TimeoutMs = script.MonitorTimeoutMs,
    };
}
