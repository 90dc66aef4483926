namespace ClusterPortal.Shared.Topology;

/// <summary>Which virtual machines move without a reboot, and how the source reaches the target.</summary>
public static class LiveMigration
{
    public const int DefaultTimeoutMs = 120_000;

    public const string NodePlaceholder = "{node}";

    /// <summary>
    /// The machine of a group that migrates. Any other resource would have to stop under the running guest, so then null.
    /// </summary>
    public static VmResource? MachineOf(IReadOnlyList<Resource> resources) =>
        resources is [VmResource { AllowMigrate: true, OnEveryMember: false } machine] ? machine : null;

    /// <summary>By default <c>qemu:///system</c> becomes <c>qemu+ssh://NODE/system</c>.</summary>
    public static string TargetUri(VmResource machine, string node)
    {
        if (machine.MigrationUri is { } uri)
            return uri.Replace(NodePlaceholder, node, StringComparison.Ordinal);
        var parts = machine.Hypervisor.Split("://", 2);
        var path = parts is [_, var rest] && rest.Split('/', 2) is [_, var after] ? after : "system";
        return $"{parts[0].Split('+')[0]}+ssh://{node}/{path}";
    }
}
