using ClusterPortal.Shared.Topology.Rules;

namespace ClusterPortal.Shared.Topology.Kinds;

internal sealed class VmDescriptor : ResourceDescriptor<VmResource>
{
    public override Dictionary<string, string> Fields => new(StringComparer.Ordinal)
    {
        ["VmResource.config"] = "The path of the libvirt domain's XML file, or the name of a domain that is defined on every node.",
        ["VmResource.hypervisor"] = "The libvirt connection URI.",
        ["VmResource.allowMigrate"] =
            "Migrate the machine live on a move, standby or shutdown. It must be the only resource of its group.",
        ["VmResource.migrationUri"] = "The target's libvirt URI, with {node} for its name. Default: the hypervisor's URI over SSH.",
        ["VmResource.migrateTimeoutMs"] =
            "Time limit for a live migration, in milliseconds. After a failure the machine is shut down instead. Default: 120000.",
    };

    protected override ResourceTraits Traits(VmResource machine) =>
        ResourceTraits.VirtualMachine | ResourceTraits.HoldsData | ResourceTraits.Probed;

    protected override void Check(VmResource machine, ClusterTopology topology, string at, Findings findings)
    {
        ResourceRules.NameOrPath(machine.Config, at, "config", findings);
        if (machine.MigrateTimeoutMs is { } timeout)
            findings.Range(at + "/migrateTimeoutMs", timeout, 100, 86_400_000, " ms");
        if (machine.MigrationUri is { } uri && !(uri.Contains(LiveMigration.NodePlaceholder, StringComparison.Ordinal)
            && uri.Contains("://", StringComparison.Ordinal) && char.IsAsciiLetter(uri[0]) && !uri.Any(c => c <= ' ')))
        {
            findings.Error(at + "/migrationUri", "not-a-uri",
                $"Use a libvirt URI with {LiveMigration.NodePlaceholder} for the target's name, such as {"qemu+ssh://{node}/system"}.");
        }

        if (machine.AllowMigrate && !topology.Groups.Any(g => ReferenceEquals(LiveMigration.MachineOf(g.Resources), machine)))
        {
            findings.Warning(at + "/allowMigrate", "no-live-migration",
                $"{machine.Name} will be shut down to move it. "
                    + $"For live migration, give it a group of its own and make its storage a clone.");
        }
    }

    protected override VmResource WithSecrets(VmResource machine, SecretPlaces.Fields secrets) => machine with
    {
        Hypervisor = secrets.Text(machine.Hypervisor, "hypervisor"),
        MigrationUri = secrets.Text(machine.MigrationUri, "migrationUri"),
    };

    protected override VmResource WithInterfaces(VmResource machine, InterfaceNames names) => machine;

    protected override ManualStep? Start(VmResource machine) =>
        new($"start {machine.Name}", ["virsh", "-c", machine.Hypervisor, "create", machine.Config]);

    protected override ManualStep? Stop(VmResource machine) =>
        new($"stop {machine.Name}", ["virsh", "-c", machine.Hypervisor, "shutdown", machine.Name]);
}
