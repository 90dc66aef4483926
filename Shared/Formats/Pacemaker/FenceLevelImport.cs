using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Pacemaker;

/// <summary>Makes fence levels of the fencing topology.</summary>
internal static class FenceLevelImport
{
    /// <param name="devices">By their ids in the CIB.</param>
    public static List<FenceLevel> Read(Cib cib, ClusterNodes nodes, OrderedDictionary<string, FenceDevice> devices)
    {
        var levels = new List<FenceLevel>();
        var declared = cib.All("fencing-level").Where(l => cib.Spend(l, 1_000)).OrderBy(l => CibValues.Number(l["index"]) ?? 0).ToList();
        var targets = declared.ToDictionary(level => level, level => Targets(cib, level, nodes));
        foreach (var level in declared)
        {
            var ids = (level["devices"] ?? "").Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
            var covered = targets[level].FindAll(node => ids.Length > 0
                && ids.All(id => devices.TryGetValue(id, out var device) && device.Nodes.Contains(node, StringComparer.Ordinal)));
            if (covered.Count < Math.Max(1, targets[level].Count))
                level.Warn($"This level is skipped for nodes that one of its devices cannot fence here.");
            if (covered.Count == 0)
                continue;
            levels.Add(
                new FenceLevel { Name = $"level-{levels.Count + 1}", Nodes = covered, Devices = [.. ids.Select(id => devices[id].Name)] });
            level.Translated($"A fence level for {string.Join(", ", covered)}: all of {string.Join(", ", ids)} must succeed.");
        }

        // Without a level, each device would count alone, and one of two power supplies would pass for the whole node.
        var orphans = targets.Values.SelectMany(n => n).Except(levels.SelectMany(l => l.Nodes), StringComparer.Ordinal).ToList();
        foreach (var (id, device) in devices.ToList())
        {
            devices[id] = device with
            {
                Nodes = [.. device.Nodes.Except(orphans, StringComparer.Ordinal)],
                NodeDelaysMs = device.NodeDelaysMs?.ExceptBy(orphans, d => d.Key, StringComparer.Ordinal)
                    .ToDictionary(StringComparer.Ordinal),
            };
        }

        return levels;
    }

    private static List<string> Targets(Cib cib, CibElement level, ClusterNodes nodes)
    {
        if (level["target-pattern"] is { } pattern)
            return CibPatterns.Select(cib, level, pattern, nodes.Names);
        if (level["target-attribute"] is { } attribute)
        {
            // Even if it may change: without its level, one of two power supplies would pass as a fence device.
            nodes.UseLabel(attribute);
            return nodes.Names.FindAll(node => nodes.Attribute(node, attribute) == level["target-value"]);
        }

        return nodes.Find(level["target"]) is { } target ? [target] : [];
    }
}
