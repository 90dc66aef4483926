using System.Runtime.CompilerServices;
using ClusterPortal.Agent.Host.Platform.Programs;

namespace ClusterPortal.Agent.Host.Tests.Resources;

/// <summary>Runs a test in a process with its own mount namespace. What it mounts disappears with that process.</summary>
internal static class PrivateMounts
{
    private const string Inside = "CLUSTERPORTAL_TEST_PRIVATE_MOUNTS";

    /// <summary>
    /// Starts the calling test again under unshare(1). A thread would not do: pool threads that it starts inherit its namespace.
    /// </summary>
    public static void Privately(Action test, [CallerMemberName] string name = "")
    {
        if (Environment.GetEnvironmentVariable(Inside) is not null)
        {
            Run("mount", "-t", "tmpfs", "run", "/run");
            test();
            return;
        }

        using var results = new TemporaryFolder();
        var call = new ProgramCall("unshare", "--mount", "--propagation", "private", "dotnet", "vstest",
            typeof(PrivateMounts).Assembly.Location,
            "--TestCaseFilter:FullyQualifiedName~." + name, "--ResultsDirectory:" + results.Path, "--logger:trx;LogFileName=result.trx");
        var end = ProgramRun.Run(call with { Environment = new Dictionary<string, string> { [Inside] = "1" } }, TimeSpan.FromMinutes(3));
        Assert.True(end.Ok, end.Trouble + end.Output + end.Errors);
        Assert.Contains(" passed=\"1\"", File.ReadAllText(results["result.trx"]), StringComparison.Ordinal);
    }

    /// <summary>The output of a program that must succeed.</summary>
    public static string Run(params string[] call)
    {
        var end = ProgramRun.Run(new ProgramCall(call), TimeSpan.FromMinutes(1));
        Assert.True(end.Ok, $"{string.Join(' ', call)}: {end.Reason}");
        return end.Output.Trim();
    }

    public static bool IsMounted(string directory) => ProgramRun.Run(new ProgramCall("mountpoint", directory), TimeSpan.FromMinutes(1)).Ok;
}
