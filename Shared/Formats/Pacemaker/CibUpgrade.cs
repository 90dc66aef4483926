namespace ClusterPortal.Shared.Formats.Pacemaker;

/// <summary>Rewrites the schema of heartbeat 2 and Pacemaker 0.6 into the later one.</summary>
internal static class CibUpgrade
{
    private static readonly string[] MetaAmongParameters =
    [
        "target_role", "is_managed", "resource_stickiness", "resource_failure_stickiness", "allow_migrate", "clone_max", "clone_node_max",
        "master_max", "master_node_max", "globally_unique", "multiple_active",
    ];

    public static void Apply(CibElement root)
    {
        var all = root.Descendants().ToList();
        if (!all.Exists(e => e.Tag is "attributes" or "master_slave" || e.Peek("from") is not null))
            return;
        foreach (var wrapper in all.Where(e => e.Tag is "attributes"))
        {
            var set = wrapper.Parent!;
            wrapper.Children.ToList().ForEach(pair => set.Add(pair));
            set.Lines.AddRange(wrapper.Lines);
            wrapper.Remove();
        }

        foreach (var element in all)
        {
            foreach (var name in element.AttributeNames.Where(n => n.Contains('_', StringComparison.Ordinal)).ToList())
                element.Rename(name, name.Replace('_', '-'));
            if (element.Tag is "master_slave")
                element.Tag = "master";
            else if (element.Tag is "nvpair")
                Pair(element);
            else if (element.Tag is "rsc_colocation")
                Rename(element, ("from", "rsc"), ("to", "with-rsc"), ("from-role", "rsc-role"), ("to-role", "with-rsc-role"));
            else if (element.Tag is "rsc_order" && element["type"] is "before")
                Rename(element, ("from", "first"), ("to", "then"), ("action", "first-action"), ("to-action", "then-action"));
            else if (element.Tag is "rsc_order")
                Rename(element, ("from", "then"), ("to", "first"), ("action", "then-action"), ("to-action", "first-action"));
        }
    }

    private static void Pair(CibElement pair)
    {
        if (pair.Parent is { Tag: "instance_attributes", Parent: { Tag: not "node" } owner })
        {
            if (!MetaAmongParameters.Contains(pair.Name.Replace('-', '_'), StringComparer.Ordinal)
                && (owner.Tag is "primitive" or "op" || pair.Name is not ("notify" or "interleave" or "ordered" or "collocated")))
                return;
            owner.Add(new CibElement("meta_attributes", pair.Place)).Add(pair);
        }
        else if (pair.Parent?.Tag is "instance_attributes")
            return;
        pair.Set("name", pair.Name.Replace('_', '-'));
    }

    private static void Rename(CibElement element, params (string Old, string New)[] names)
    {
        foreach (var (old, current) in names)
            element.Rename(old, current);
    }
}
