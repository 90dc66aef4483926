namespace ClusterPortal.Tests.Support;

/// <summary>
/// The portal under test: the released one that the variable CLUSTERPORTAL_SERVER names, or else a built one.
/// The released portal is precompiled, so each start saves seconds of CPU time.
/// </summary>
public static class PortalProgram
{
    public static IReadOnlyList<string> Command { get; } = ReleasedOr(Child.Beside("ClusterPortal.Server.dll"));

    public static IReadOnlyList<string> ReleasedOr(string builtAssembly)
    {
        var released = Environment.GetEnvironmentVariable("CLUSTERPORTAL_SERVER");
        if (string.IsNullOrEmpty(released))
            return [Environment.ProcessPath!, "exec", builtAssembly];
        return [released];
    }
}
