using System.Runtime.CompilerServices;

namespace ClusterPortal.Agent.Core.Tests.Databases;

/// <summary>
/// What administrators do to a database. These stories wait for the status before they act on it, so they are kept apart from the
/// scenarios, which other tests replay without their expectations.
/// </summary>
public sealed class AdministrationTests
{
    private static readonly string Folder = Path.Combine(Path.GetDirectoryName(Source())!, "Stories");

    public static TheoryData<string> Files() => [.. Directory.EnumerateFiles(Folder).Select(path => Path.GetFileName(path))];

    [Theory]
    [MemberData(nameof(Files))]
    public void It_happens_as_told(string file) => Scenarios.ScenarioTests.Check(Path.Combine(Folder, file));

    private static string Source([CallerFilePath] string path = "") => path;
}
