namespace ClusterPortal.Shared.Topology.Rules;

/// <summary>Promotable clones and their primary roles fit together.</summary>
internal static class PromotionRules
{
    public static void Check(Group group, string at, Findings findings)
    {
        var with = group.Constraints.Where(c => c.Kind is ConstraintKind.With).Select(c => c.Group).ToHashSet(StringComparer.Ordinal);
        foreach (var (i, resource) in group.Resources.Index())
        {
            if (resource is OcfResource { Promotable: true, OnEveryMember: false })
                findings.Error($"{at}/resources/{i}/promotable", "promotable-not-clone",
                    $"{resource.Name} is promotable, so it must be a clone. Set clone to true.");
            if (resource is PrimaryResource primary)
                Primary(group, with, primary, $"{at}/resources/{i}", findings);
        }

        if (group.Resources.Any(r => r is PrimaryResource) && group.Conditions?.Any(c => c.Weight != 0) == true)
            findings.Error(at + "/conditions", "primary-with-weights",
                $"Promotion scores rank the nodes for {group.Name}, so its conditions cannot have weights. Remove the weights.");
    }

    private static void Primary(Group group, HashSet<string> with, PrimaryResource primary, string at, Findings findings)
    {
        var clone = findings.Index.Promotable[primary.Of].FirstOrDefault();
        var allowsSeveral = clone != group && clone?.Resources.Any(resource =>
            resource is OcfResource { Coordinated: true } ocf && ocf.Name == primary.Of && !AgentSupport.HasOnePrimary(ocf.Type)) == true;
        if (primary.OnEveryMember ? !allowsSeveral : !primary.Exclusive)
            findings.Error(at, "primary-not-exclusive",
                $"Only one node can be primary: {primary.Name} must be exclusive and not a clone.");
        if (primary.MonitorIntervalMs == 0)
            findings.Warning(at + "/monitorIntervalMs", "primary-unmonitored",
                $"{primary.Name} is not monitored, so nothing fails over when the primary crashes. Set its monitorIntervalMs.");
        if (clone is null)
            findings.Error(at + "/of", "unknown-promotable", $"There is no promotable ocf resource named {primary.Of}.");
        else if (clone != group && !with.Contains(clone.Name))
            findings.Error(at, "primary-without-clone",
                $"{primary.Name} can be promoted only where {primary.Of} runs. Give {group.Name} the constraint with {clone.Name}.");
    }
}
