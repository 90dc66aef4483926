using ClusterPortal.Shared.Topology.Rules;

namespace ClusterPortal.Shared.Topology.Kinds;

internal sealed class SystemdDescriptor : ResourceDescriptor<SystemdResource>
{
    public override Dictionary<string, string> Fields => new(StringComparer.Ordinal)
    {
        ["SystemdResource.unit"] = "The name of the systemd unit.",
    };

    protected override ResourceTraits Traits(SystemdResource unit) =>
        ResourceTraits.Probed | When(HoldsData(unit.Unit), ResourceTraits.HoldsData);

    protected override void Check(SystemdResource unit, ClusterTopology topology, string at, Findings findings) =>
        ResourceRules.Name(unit.Unit, at, "unit", findings);

    protected override SystemdResource WithSecrets(SystemdResource unit, SecretPlaces.Fields secrets) => unit;

    protected override SystemdResource WithInterfaces(SystemdResource unit, InterfaceNames names) => unit;

    protected override ManualStep? Start(SystemdResource unit) => new($"start {unit.Unit}", ["systemctl", "start", unit.Unit]);

    protected override ManualStep? Stop(SystemdResource unit) => new($"stop {unit.Unit}", ["systemctl", "stop", unit.Unit]);

    /// <summary>What a mount unit mounts is written only on the nodes.</summary>
    private static bool HoldsData(string unit) => unit.EndsWith(".mount", StringComparison.Ordinal)
        || unit.EndsWith(".automount", StringComparison.Ordinal) || StorageNames.IsDataAgent(unit.Split('@', '.')[0]);
}
