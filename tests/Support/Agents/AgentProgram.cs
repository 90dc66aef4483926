namespace ClusterPortal.Tests.Support;

/// <summary>
/// The agent under test: the released one that the variable CLUSTERPORTAL_AGENT names, or else the one beside the tests.
/// </summary>
public static class AgentProgram
{
    /// <value>Null: the tests use the built agent.</value>
    public static string? Released { get; } =
        Environment.GetEnvironmentVariable("CLUSTERPORTAL_AGENT") is { Length: > 0 } path ? path : null;

    public static IReadOnlyList<string> Command { get; } =
        Released is { } released ? [released] : [Environment.ProcessPath!, "exec", .. Framework, Beside("clusterportal-agent.dll")];

    /// <summary>Beside the portal, the agent's libraries come from ASP.NET Core's shared framework.</summary>
    private static string[] Framework => File.Exists(Beside("ClusterPortal.Server.Tests.deps.json"))
        ? ["--runtimeconfig", Beside("ClusterPortal.Server.runtimeconfig.json"),
            "--depsfile", Beside("ClusterPortal.Server.Tests.deps.json")]
        : [];

    private static string Beside(string file) => Path.Combine(AppContext.BaseDirectory, file);
}
