using System.Runtime.CompilerServices;

namespace ClusterPortal.Agent.Core.Tests.Databases;

/// <summary>
/// What administrators do to a database. The crash points replay these stories too.
/// </summary>
public sealed class AdministrationTests
{
    private static readonly string Folder = Path.Combine(Path.GetDirectoryName(Source())!, "Stories");

    public static TheoryData<string> Files() => [.. Directory.EnumerateFiles(Folder).Select(path => Path.GetFileName(path))];

    internal static IEnumerable<(string Name, string Text)> Stories() =>
        Directory.EnumerateFiles(Folder).Select(path => ("administration/" + Path.GetFileName(path), File.ReadAllText(path)));

    [Theory]
    [MemberData(nameof(Files))]
    public void It_happens_as_told(string file) => Scenarios.ScenarioTests.Check(Path.Combine(Folder, file));

    private static string Source([CallerFilePath] string path = "") => path;
}
