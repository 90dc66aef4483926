using System.Runtime.CompilerServices;

namespace ClusterPortal.Checks.Tests;

internal static class TrustedAuthority
{
    [ModuleInitializer]
    internal static void Install() => Authority.Trust();
}
