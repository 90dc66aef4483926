using System.Diagnostics.CodeAnalysis;

namespace ClusterPortal.Shared.Topology;

/// <summary>One node's own names for the topology's interfaces.</summary>
internal sealed class InterfaceNames(IReadOnlyDictionary<string, string> names)
{
    [return: NotNullIfNotNull(nameof(name))]
    public string? Of(string? name) => name is null ? null : names.GetValueOrDefault(name, name);

    /// <summary>eth0:1 becomes ens33:1, unless that exceeds the kernel's 15 characters.</summary>
    public string? Label(string? label) =>
        label?.Split(':', 2) is [var name, var alias] && $"{Of(name)}:{alias}" is { Length: <= 15 } local ? local : label;
}
