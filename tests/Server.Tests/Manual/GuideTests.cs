using System.Text.RegularExpressions;

namespace ClusterPortal.Server.Tests.Manual;

/// <summary>What the manual says about the pages that <c>build/guide</c> runs.</summary>
public sealed partial class GuideTests
{
    private static IEnumerable<ManualPage> Guides =>
        ManualPage.All.Where(page => page.Text.Contains("\n<!-- lab\n", StringComparison.Ordinal))
            .Concat(FollowedSections.Select(page => new ManualPage(page.Key)))
            .Concat(TestPages);

    private static IEnumerable<ManualPage> TestPages => Directory.GetFiles(Path.Combine(ManualPage.Root, "tests/Guides"))
        .Select(file => new ManualPage(Path.GetRelativePath(ManualPage.Root, file)));

    /// <summary>For each page of the manual, the headings that the tests in tests/Guides name.</summary>
    private static ILookup<string, string> FollowedSections => TestPages
        .SelectMany(page => Follow().Matches(page.Text))
        .ToLookup(match => match.Groups["page"].Value, match => match.Groups["heading"].Value, StringComparer.Ordinal);

    [Fact]
    public void The_tests_of_a_page_follow_every_section_that_has_a_command()
    {
        Assert.NotEmpty(FollowedSections);
        foreach (var followed in FollowedSections)
        {
            var sections = new ManualPage(followed.Key).Text.Split("\n#").Where(section => Command().IsMatch(section));
            var headings = sections.Select(section => section.Split('\n')[0]);
            Assert.All(headings, heading => Assert.Contains(followed, words => heading.Contains(words, StringComparison.Ordinal)));
        }
    }

    [Theory]
    [MemberData(nameof(ExampleTests.Examples), MemberType = typeof(ExampleTests))]
    public void An_example_is_experimental_unless_a_guide_runs_it(string file)
    {
        var runs = Guides.SelectMany(page => Command().Matches(page.Text)).Any(m => m.Value.Contains(file, StringComparison.Ordinal));
        var listed = new ManualPage("docs/limits.md").Text.Split("\n## ")
            .Single(section => section.StartsWith("Experimental examples\n", StringComparison.Ordinal));

        Assert.Equal(!runs, new ManualPage(file).Text.StartsWith("# Experimental: ", StringComparison.Ordinal));
        Assert.Equal(!runs, listed.Contains(file, StringComparison.Ordinal));
    }

    [Fact]
    public void No_output_waits_to_be_recorded() => Assert.All(Guides, page => Assert.DoesNotMatch(@"\n *\?\n", page.Text));

    /// <summary>A loop ends with the code of its last round. Those that feed a pipe are judged by their output.</summary>
    [Fact]
    public void No_loop_hides_a_failed_round() =>
        Assert.All(Guides, page => Assert.DoesNotMatch(@"(?<!\|\| exit); done\)?( +#.*)?\n", page.Text));

    [Theory]
    [InlineData("README.md", "README.zh-Hans.md")]
    [InlineData("docs/tutorial.md", "docs/zh-Hans/tutorial.md")]
    [InlineData("docs/guides/floating-ip.md", "docs/zh-Hans/guides/floating-ip.md")]
    [InlineData("docs/everyday.md", "docs/zh-Hans/everyday.md")]
    [InlineData("docs/guides/watch.md", "docs/zh-Hans/guides/watch.md")]
    [InlineData("docs/guides/pair.md", "docs/zh-Hans/guides/pair.md")]
    [InlineData("docs/guides/lvs.md", "docs/zh-Hans/guides/lvs.md")]
    [InlineData("docs/guides/keepalived.md", "docs/zh-Hans/guides/keepalived.md")]
    public void A_translation_has_the_same_commands_and_output(string original, string translation) =>
        Assert.Equal(Steps(original), Steps(translation));

    private static IEnumerable<string> Steps(string page) =>
        new ManualPage(page).Text.Split("\n\n").Where(block => Command().IsMatch(block));

    [GeneratedRegex(@"^ *[a-z][\w,-]*# .*", RegexOptions.Multiline, 10_000)]
    private static partial Regex Command();

    [GeneratedRegex(@"^<!-- follow \.\./\.\./(?<page>\S+): (?<heading>.+) -->", RegexOptions.Multiline, 10_000)]
    private static partial Regex Follow();
}
