namespace ClusterPortal.Agent.Host.Tests.Programs;

/// <summary>The table in tests/README.md, and what <c>./portal test changed</c> selects by it.</summary>
public sealed class TestMapTests
{
    [Fact]
    public async Task Every_product_folder_has_a_row()
    {
        var without = await ShellAsync("""
            for folder in {Agent,Client,Server,Shared}/*/; do [ "$(mapped_paths $folder)" ] || echo $folder; done
            """);

        Assert.Equal("", without);
    }

    [Fact]
    public async Task Every_path_in_the_table_exists()
    {
        var stale = await ShellAsync("""
            column() { grep '^| `' tests/README.md | cut -d'|' -f$1 | tr -d '`,'; }
            for path in $(column 2); do [ -e $path ] || echo $path; done
            for path in $(column 3 | sed 's| \(\w\)| tests/\1|g'); do [ -e $path ] || echo $path; done
            """);

        Assert.Equal("", stale);
    }

    [Theory]
    [InlineData("Agent/Host/Resources/New.cs", "Resources/OcfMoveTests.cs", "Fencing/")]
    [InlineData("Agent/Host/Resources/Fencing/New.cs", "Fencing/FenceRunnerTests.cs", "Resources/")]
    [InlineData("Server/AlertsElsewhere.cs", "Server.Tests/CommandTests.cs", "Alerting/")]
    [InlineData("tests/Server.Tests/Real/RealAlertTests.cs", "Real/RealAlertTests.cs", "RealProbeTests")]
    [InlineData("tests/Server.Tests/Real/RealCluster.cs", "Real/RealProbeTests.cs", "Alerting/")]
    [InlineData("tests/Server.Tests/Upgrade/6cad9800/answers.json", "Upgrade/StoredDataTests.cs", "Real/")]
    public async Task A_changed_file_selects_its_own_tests(string changed, string selected, string notSelected)
    {
        var files = await ShellAsync($"tests_of_changes <<<{changed}");

        Assert.Contains(selected, files, StringComparison.Ordinal);
        Assert.DoesNotContain(notSelected, files, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_file_is_run_by_the_full_name_of_its_class() =>
        Assert.Equal(typeof(TestMapTests).FullName, await ShellAsync("classes_in Agent.Host.Tests/Programs/TestMapTests.cs"));

    private static Task<string> ShellAsync(string commands) =>
        PortalScriptTests.ShellAsync(0, "source build/common.sh; source build/changes.sh; " + commands);
}
