namespace ClusterPortal.Journey.Tests;

/// <summary>The minimal Debian of <c>build/fresh-machine</c> that <c>./portal test journey</c> has started around these tests.</summary>
internal static class FreshMachine
{
    private static readonly string Script = Repository.PathOf("build/fresh-machine");

    /// <summary>Where the host sees a file of the machine.</summary>
    public static string PathOf(string file) =>
        (Environment.GetEnvironmentVariable("FRESH_MACHINE") ?? throw new InvalidOperationException("Run ./portal test journey.")) + file;

    /// <summary>Runs a shell line that must succeed, without a terminal.</summary>
    public static string Run(string user, string line) => Tool.Run(Script, "run", user, line).Trim();

    public static Terminal Open(string user, string line) =>
        new(Script, "run", user, $"exec script -qefc '{line.Replace("'", @"'\''", StringComparison.Ordinal)}' /dev/null");

    /// <summary>The command line of each process of a user. The machine has no ps(1).</summary>
    public static string ProcessesOf(string user) =>
        Run("root", $"find /proc -maxdepth 1 -user {user} -exec xargs -0 -a {{}}/cmdline ';' || true");
}
