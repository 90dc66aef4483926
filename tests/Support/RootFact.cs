using Xunit.Sdk;

namespace ClusterPortal.Tests.Support;

/// <summary>A test of the extended suite that needs root: shown as skipped, with the reason, for other users.</summary>
[TraitDiscoverer(ExtendedSuiteDiscoverer.Name, ExtendedSuiteDiscoverer.Assembly)]
public sealed class RootFactAttribute : FactAttribute, ITraitAttribute
{
    private static readonly string[] Places = ["/usr/sbin/ip", "/sbin/ip", "/usr/bin/ip"];

    public RootFactAttribute()
    {
        Skip = Refusal!;
    }

    /// <summary>Why it cannot be done here; null: it can.</summary>
    public static string? Refusal { get; } =
        !MayMakeNamespaces() ? "needs root, or the user namespace of ./portal test, to make network namespaces"
        : !Places.Any(File.Exists) ? "needs ip(8) to make network namespaces"
        : null;

    /// <summary>The root of an unprivileged container lacks these capabilities.</summary>
    private static bool MayMakeNamespaces()
    {
        const long netAdminAndSysAdmin = (1 << 12) | (1 << 21);
        var effective = File.ReadLines("/proc/self/status").First(line => line.StartsWith("CapEff:", StringComparison.Ordinal));
        return (Convert.ToInt64(effective.Split('\t')[1], 16) & netAdminAndSysAdmin) == netAdminAndSysAdmin;
    }
}
