using System.Runtime.CompilerServices;

namespace ClusterPortal.Server.Tests;

internal static class TrustedAuthority
{
    [ModuleInitializer]
    internal static void Install() => Authority.Trust();
}
