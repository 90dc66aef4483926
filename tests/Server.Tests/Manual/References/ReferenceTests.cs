using System.Text.RegularExpressions;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Remedies;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Manual.References;

/// <summary>The parts of the manual that are made from the code. With UPDATE_GOLDEN=1 these tests rewrite them.</summary>
public sealed partial class ReferenceTests
{
    public static TheoryData<string> Pages => [.. ManualPage.All.Where(page => Region().IsMatch(page.Text)).Select(page => page.Name)];

    [Theory]
    [MemberData(nameof(Pages))]
    public void The_generated_regions_are_current(string page)
    {
        // Generating inside Replace would count against the pattern's timeout.
        var text = new ManualPage(page).Text;
        var generated = Region().Matches(text).ToDictionary(region => region.Index, region => Generate(Words(region)));
        AssertCurrent(page, Region().Replace(text, region => $"\n{generated[region.Index]}\n"));
    }

    [Fact]
    public void The_published_schema_is_current() => AssertCurrent("examples/topology.schema.json", TopologyFileSchema.Text);

    [Fact]
    public void One_region_names_each_command() => AssertNamedOnce("clusterportal", new CommandReference().Names);

    [Fact]
    public void One_region_names_each_section_of_events() => AssertNamedOnce("events", CodeReference.EventSections);

    /// <summary>The table takes it from the descriptor.</summary>
    [Fact]
    public void A_warning_has_the_documented_severity_in_a_status()
    {
        var healthy = Pictures.Healthy(Samples.Topology("web"), "lb1");

        Assert.All(typeof(NodeWarning).GetFields().Select(field => (string)field.GetValue(null)!), code =>
        {
            var problems = ClusterView.Of(healthy.With("lb2", report => report with { Warnings = [code] })).Problems;
            var shown = problems.FirstOrDefault(problem => problem.Code == code && problem.Subject == "lb2");
            Assert.Equal(WarningDescriptors.Of(code).Severity, shown?.Severity ?? ProblemSeverity.Info);
        });
    }

    private static string Generate(string[] words) => words switch
    {
        ["clusterportal", .. var names] => new CommandReference().Commands(names),
        ["options"] => new CommandReference().CommonOptions(),
        ["clusterportal-server"] => CommandReference.Server(),
        ["topology"] => TopologyReference.Write(),
        ["problems"] => CodeReference.Problems(),
        ["warnings"] => CodeReference.Warnings(),
        ["exclusions"] => CodeReference.Exclusions(),
        ["risks"] => CodeReference.Risks(),
        ["codes", var type] => CodeReference.Meanings(type),
        ["events", var section] => CodeReference.Events(section),
        ["metrics", "portal"] => MetricReference.Portal(),
        ["metrics", "node"] => MetricReference.Node(),
        ["metrics", "agent"] => MetricReference.AgentOnly(),
        _ => throw new ArgumentException($"Nothing generates \"{string.Join(' ', words)}\".", nameof(words)),
    };

    private static void AssertNamedOnce(string generator, IEnumerable<string> names) => Assert.Equal(
        names.Order(StringComparer.Ordinal),
        ManualPage.All.SelectMany(page => Region().Matches(page.Text)).Select(Words).Where(words => words[0] == generator)
            .SelectMany(words => words.Skip(1)).Order(StringComparer.Ordinal));

    private static void AssertCurrent(string name, string text)
    {
        var file = Path.Combine(ManualPage.Root, name);
        if (Environment.GetEnvironmentVariable("UPDATE_GOLDEN") is "1")
            File.WriteAllText(file, text);
        Assert.True(string.Equals(text, File.ReadAllText(file), StringComparison.Ordinal),
            $"{name} differs from the code. Make your change there, and run: UPDATE_GOLDEN=1 ./portal test Server Manual.References");
    }

    private static string[] Words(Match region) => region.Groups["words"].Value.Split(' ');

    [GeneratedRegex(@"(?<=^<!-- generated: (?<words>.+) -->\n)[\s\S]*?(?=^<!-- end -->)", RegexOptions.Multiline, 10_000)]
    private static partial Regex Region();
}
