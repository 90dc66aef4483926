namespace ClusterPortal.Shared.Topology.Rules;

/// <summary>Promotable clones and their primary roles fit together.</summary>
internal static class PromotionRules
{
    public static void Check(ClusterTopology topology, Group group, string at, Findings findings)
    {
        foreach (var (i, resource) in group.Resources.Index())
        {
            if (resource is OcfResource { Promotable: true, OnEveryMember: false })
                findings.Error($"{at}/resources/{i}/promotable", "promotable-not-clone",
                    $"{resource.Name} is promotable, so it must be a clone. Set clone to true.");
            if (resource is PrimaryResource primary)
                Primary(topology, group, primary, $"{at}/resources/{i}", findings);
        }

        if (group.Resources.Any(r => r is PrimaryResource) && group.Conditions?.Any(c => c.Weight != 0) == true)
            findings.Error(at + "/conditions", "primary-with-weights",
                $"Promotion scores rank the nodes for {group.Name}, so its conditions cannot have weights. Remove the weights.");
    }

    private static void Primary(ClusterTopology topology, Group group, PrimaryResource primary, string at, Findings findings)
    {
        if (primary.OnEveryMember || !primary.Exclusive)
            findings.Error(at, "primary-not-exclusive",
                $"Only one node can be primary: {primary.Name} must be exclusive and not a clone.");
        var clone = topology.Groups
            .FirstOrDefault(g => g.Resources.Any(r => r is OcfResource { Promotable: true } && r.Name == primary.Of));
        if (clone is null)
            findings.Error(at + "/of", "unknown-promotable", $"There is no promotable ocf resource named {primary.Of}.");
        else if (clone != group && !group.Constraints.Any(c => c.Kind is ConstraintKind.With && c.Group == clone.Name))
            findings.Error(at, "primary-without-clone",
                $"{primary.Name} can be promoted only where {primary.Of} runs. Give {group.Name} the constraint with {clone.Name}.");
    }
}
