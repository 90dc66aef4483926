using System.Runtime.CompilerServices;

namespace ClusterPortal.Agent.Core.Tests.Scenarios;

/// <summary>
/// Stories that people who run clusters can read, one a file. After a change that is meant,
/// <c>REWRITE_SCENARIOS=1 dotnet test tests/Agent.Core.Tests --filter Scenarios</c> writes the logs anew; git shows what became different.
/// </summary>
public sealed class ScenarioTests
{
    private static readonly string Folder = Path.GetDirectoryName(Source())!;
    private static readonly bool Rewrite = Environment.GetEnvironmentVariable("REWRITE_SCENARIOS") == "1";

    public static TheoryData<string> Files() => [.. Stories().Select(story => story.Name)];

    internal static IEnumerable<(string Name, string Text)> Stories() =>
        Directory.EnumerateFiles(Folder, "*.txt", SearchOption.AllDirectories).Order(StringComparer.Ordinal).Select(file => (Path.GetRelativePath(Folder, file), File.ReadAllText(file)));

    /// <summary>For tests that look at a cluster, or repair it, through its portal.</summary>
    internal static IEnumerable<(string Name, string Text)> WithPortal() =>
        Stories().Where(story => !story.Text.Contains("\nthere is no portal\n", StringComparison.Ordinal));

    internal static string Text(string file) => File.ReadAllText(Path.Combine(Folder, file));

    [Theory]
    [MemberData(nameof(Files))]
    public void It_happens_as_told(string file) => Check(Path.Combine(Folder, file));

    internal static void Check(string path)
    {
        var scenario = new Scenario(File.ReadAllText(path));
        var log = scenario.Play();
        if (Rewrite)
            File.WriteAllText(path, scenario.With(log));
        else
            Assert.Null(scenario.Differs(log));
    }

    private static string Source([CallerFilePath] string path = "") => path;
}
