namespace ClusterPortal.Shared.Topology;

/// <summary>A topology as it is run: each group ends before its first disabled resource.</summary>
public static class EnabledResources
{
    /// <summary>The same instance when no resource is disabled.</summary>
    public static ClusterTopology Of(ClusterTopology topology)
    {
        return topology.Groups.All(group => ReferenceEquals(Of(group), group))
            ? topology
            : topology with { Groups = [.. topology.Groups.Select(Of)] };
    }

    /// <summary>A group whose first resource is disabled is disabled as a whole.</summary>
    public static Group Of(Group group)
    {
        var enabled = group.Resources.TakeWhile(resource => resource.Disabled != true).Count();
        if (enabled == group.Resources.Count || group.Disabled)
            return group;
        return enabled == 0 ? group with { Disabled = true } : group with
        {
            Resources = [.. group.Resources.Take(enabled)],

            // What it asks for may be among the resources that are stopped on purpose.
            ClientCheck = group.ClientCheck is { Type: CheckType.Off } off ? off : null,
        };
    }
}
