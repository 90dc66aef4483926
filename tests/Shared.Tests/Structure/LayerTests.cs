using System.Runtime.CompilerServices;

namespace ClusterPortal.Shared.Tests.Structure;

/// <summary>The diagrams in docs/dev/architecture.md are the rule: a folder uses only folders of a lower row.</summary>
public sealed class LayerTests
{
    [Theory]
    [InlineData("Server")]
    [InlineData("Agent/Host")]
    [InlineData("Agent/Core")]
    [InlineData("Agent/Operations")]
    [InlineData("Shared")]
    public void Dependencies_point_down_in_the_diagram(string project)
    {
        var (folders, rows) = (Read(project), Rows(project));
        Assert.Equal(rows.Keys.Order(), folders.Names.Order());
        Assert.Empty(folders.Misplaced);
        var uses = folders.Uses().ToList();
        Assert.NotEmpty(uses);
        var upwards = uses.Where(u => rows[u.To].Row <= rows[u.From].Row && rows[u.To] != rows[u.From])
            .Select(u => $"{project}/{u.Path} uses {u.To}").ToList();
        Assert.True(upwards.Count == 0,
            "Move what both folders need to a lower row of docs/dev/architecture.md:\n" + string.Join('\n', upwards));
    }

    [Fact]
    public void Only_the_host_of_the_dashboard_imports_Client() =>
        Assert.Equal(["Pages"], Read("Server").Importing("Client").Select(f => f.Folder).Distinct());

    [Fact]
    public void Only_Data_queries_the_database()
    {
        var files = Read("Server").Naming(
            "EntityFrameworkCore", "PortalDb", "NpgsqlConnection", "NpgsqlCommand", "CreateCommand", "CreateBatch", "OpenConnectionAsync");
        Assert.Contains(files, file => file.Folder == "Data");
        Assert.DoesNotContain(files, file => file.Folder != "Data");
    }

    /// <summary>The drivers run it on their own side of the effects, so it may know nothing of the decisions.</summary>
    [Fact]
    public void Execution_uses_only_the_model() =>
        Assert.Equal(["Model"], Read("Agent/Core").Uses().Where(u => u.From == "Execution").Select(u => u.To).Distinct());

    [Fact]
    public void No_format_uses_another_format()
    {
        var between = Read("Shared/Formats").Uses().Where(u => u.From != SourceFolders.Root && u.To != "Common");
        Assert.Empty(between);
    }

    [Theory]
    [InlineData("using Made.High;", "High")]
    [InlineData("using static Made.High.Limits;", "High")]
    [InlineData("var most = High.Limits.Most;", "High")]
    [InlineData("var most = Settings.Most;", SourceFolders.Root)]
    [InlineData("var text = $\"at most {Settings.Most}\";", SourceFolders.Root)]
    [InlineData("var text = \"Open the Settings page.\";", null)]
    [InlineData("var most = 1; // as High.Limits.Most and Settings", null)]
    public void Every_way_to_reach_a_folder_counts(string code, string? expected)
    {
        var folders = new SourceFolders("Made",
            [("Settings.cs", "public static class Settings;"), ("High/Limits.cs", "internal static class Limits;"),
                ("Low/User.cs", code)]);
        Assert.Equal(expected, folders.Uses().SingleOrDefault().To);
    }

    private static SourceFolders Read(string project) =>
        SourceFolders.Read(Path.Combine(Repository(), project), "ClusterPortal." + project.Replace('/', '.'));

    /// <summary>
    /// The first code block below the project's heading: a line for each row, from the top. Folders joined by + are one unit.
    /// </summary>
    private static Dictionary<string, (int Row, string Unit)> Rows(string project) =>
        File.ReadLines(Path.Combine(Repository(), "docs", "dev", "architecture.md"))
        .SkipWhile(line => line != "## " + project).SkipWhile(line => line != "```text").Skip(1).TakeWhile(line => line != "```")
        .SelectMany((line, row) => line.Split([' ', '│', '▼'], StringSplitOptions.RemoveEmptyEntries).Select(unit => (row, unit)))
        .SelectMany(place => place.unit.Split('+').Select(folder => (folder, place)))
        .ToDictionary(f => f.folder, f => f.place);

    private static string Repository([CallerFilePath] string here = "") => Path.GetDirectoryName(here) + "/../../..";
}
