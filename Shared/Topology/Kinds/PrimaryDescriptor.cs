using ClusterPortal.Shared.Topology.Rules;

namespace ClusterPortal.Shared.Topology.Kinds;

internal sealed class PrimaryDescriptor : ResourceDescriptor<PrimaryResource>
{
    public override Dictionary<string, string> Fields => new(StringComparer.Ordinal)
    {
        ["PrimaryResource.of"] = "The name of the promotable clone. The group must run with the group of that clone.",
    };

    /// <summary>Not probed: its status call belongs to the running clone, and changes the promotion score.</summary>
    protected override ResourceTraits Traits(PrimaryResource role) => ResourceTraits.HoldsData;

    protected override void Check(PrimaryResource role, ClusterTopology topology, string at, Findings findings)
    {
        // PromotionRules checks the role together with its group and its clone.
    }

    protected override PrimaryResource WithSecrets(PrimaryResource role, SecretPlaces.Fields secrets) => role;

    protected override PrimaryResource WithInterfaces(PrimaryResource role, InterfaceNames names) => role;

    protected override ManualStep? Start(PrimaryResource role) => new($"start {role.Name}", $"promote {role.Of}");

    protected override ManualStep? Stop(PrimaryResource role) => new($"stop {role.Name}", $"demote {role.Of}");
}
