namespace ClusterPortal.Agent.Host.Inspection.CutOver;

/// <summary>
/// heartbeat assumes at its start that nothing runs. It takes each group on the node that haresources names, without asking the other,
/// and skips a group whose first resource runs. Its own resource manager makes the host fit that.
/// </summary>
internal static class HeartbeatGroups
{
    private const string Manager = "/usr/share/heartbeat/ResourceManager";

    public static void Align()
    {
        if (!File.Exists(Manager))
            return;
        // "ourkeys" would need a variable that only the daemon sets.
        var own = Keys("listkeys", File.ReadAllText("/proc/sys/kernel/hostname").Trim());
        foreach (var key in Keys("allkeys").Where(key => Tool.Ask(Manager, "status", key).Ok))
            Tool.Must(Manager, own.Contains(key, StringComparer.Ordinal) ? "takegroup" : "givegroup", key);
    }

    private static List<string> Keys(params string[] which) =>
        [.. Tool.Ask([Manager, .. which]).Output.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => line.Split(' ')[0])];
}
