using System.Collections.Concurrent;
using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using ClusterPortal.Agent.Core.Tests.Scenarios;

namespace ClusterPortal.Agent.Core.Tests.Faults;

/// <summary>
/// A proof is worth what it notices. README.md names each fault and the story and the random history that catch it; <c>REWRITE_FAULTS=1000 dotnet test tests/Agent.Core.Tests
/// --filter FaultTests</c> looks anew, among so many histories, for what is missing in the table or notices no more.
/// </summary>
public sealed partial class FaultTests
{
    /// <summary>A change of the core changes every history: where the table's seed notices no more, so many others are tried.</summary>
    private const ulong Histories = 1_000;

    private static readonly string Root = Path.GetFullPath(Path.Combine(Path.GetDirectoryName(Source())!, "../../.."));
    private static readonly string Table = Path.Combine(Root, "tests/Agent.Core.Tests/Faults/README.md");

    /// <summary>The search for a history takes minutes, so by default it is done only for a fault that no scenario catches.</summary>
    private static readonly bool AllSeeds = Simulation.Exhaustive.Wanted;

    [Fact]
    [Trait("Suite", "extended")]
    public void Each_fault_is_caught_by_what_the_table_names()
    {
        var core = new FaultyCore(Path.Combine(Root, "Agent/Core"), PlantedFaults.All);
        Assert.Null(core.PlayWithoutFault(1));
        var stories = ScenarioTests.Stories().ToDictionary(story => story.Name, story => story.Text, StringComparer.Ordinal);
        if (ulong.TryParse(Environment.GetEnvironmentVariable("REWRITE_FAULTS"), CultureInfo.InvariantCulture, out var histories))
            Rewrite(core, stories, histories);
        var rows = Rows();
        Assert.Equal(PlantedFaults.All.Select(fault => fault.Name), rows.Keys);

        var missed = new ConcurrentBag<string>();
        Parallel.ForEach(PlantedFaults.All, fault =>
        {
            var (story, seed) = rows[fault.Name];
            if (story.Success ? core.Play(fault, stories[story.Value]) is null : !seed.Success)
                missed.Add($"\"{fault.Name}\" is not noticed by the story {story}");
            if (story.Success && !AllSeeds)
                return;
            if (seed.Success && core.Play(fault, ulong.Parse(seed.Value, CultureInfo.InvariantCulture)) is null && FirstHistory(core, fault, Histories) is null)
                missed.Add($"\"{fault.Name}\" is noticed by none of {Histories} histories any more");
        });
        Assert.True(missed.IsEmpty, string.Join('\n', missed));
        Assert.True(rows.Values.Count(row => row.Seed.Success) >= 40, "random histories notice too few faults");
    }

    private static Dictionary<string, (Group Story, Group Seed)> Rows() =>
        Row().Matches(File.ReadAllText(Table)).ToDictionary(row => row.Groups["fault"].Value, row => (row.Groups["story"], row.Groups["seed"]), StringComparer.Ordinal);

    private static void Rewrite(FaultyCore core, Dictionary<string, string> stories, ulong histories)
    {
        var (before, rows) = (Rows(), new ConcurrentDictionary<PlantedFault, string>());
        Parallel.ForEach(PlantedFaults.All, fault =>
        {
            var known = before.TryGetValue(fault.Name, out var row);
            var story = Plainest(core, fault, stories.Where(story => story.Key == row.Story?.Value)) ?? Plainest(core, fault, stories);
            var searches = !known || story is null || (row.Seed.Success && AllSeeds);
            var seed = searches ? FirstHistory(core, fault, histories) : row.Seed.Success ? row.Seed.Value : null;
            rows[fault] = $"{story ?? "no story |"} | {seed ?? "none known"}";
        });
        var text = File.ReadAllText(Table);
        var head = text[..(text.IndexOf("|---", StringComparison.Ordinal) + "|---|---|---|---|\n".Length)];
        File.WriteAllText(Table, head + string.Concat(PlantedFaults.All.Select(fault => $"| {fault.Name} | {rows[fault]} |\n")));
    }

    private static string? Plainest(FaultyCore core, PlantedFault fault, IEnumerable<KeyValuePair<string, string>> stories) =>
        stories.Select(story => (story.Key, Seen: core.Play(fault, story.Value))).Where(story => story.Seen is not null)
            .OrderBy(story => Plainly(story.Seen!)).Select(story => $"`{story.Key}` | {Line(story.Seen!)}").FirstOrDefault();

    private static string? FirstHistory(FaultyCore core, PlantedFault fault, ulong most)
    {
        for (ulong seed = 1; seed <= most; seed++)
        {
            if (core.Play(fault, seed) is not null)
                return seed.ToString(CultureInfo.InvariantCulture);
        }

        return null;
    }

    /// <summary>Two owners say more than another log.</summary>
    private static int Plainly(string seen) =>
        seen.Contains("(invariant 1)", StringComparison.Ordinal) ? 0
        : seen.Contains("(invariant", StringComparison.Ordinal) ? 1
        : Broken().IsMatch(seen) ? 2 : 3;

    private static string Line(string seen) => Plainly(seen) switch
    {
        0 or 1 => seen.Split('\n').First(line => line.Contains("(invariant", StringComparison.Ordinal)),
        2 => $"not as the story expects: {Broken().Match(seen).Groups["what"].Value}",
        _ => "the operator sees something else",
    };

    private static string Source([CallerFilePath] string path = "") => path;

    [GeneratedRegex(@"^\| (?<fault>[^|]+) \| (?:`(?<story>[^`]+)`|no story) \|[^|]*\|(?: (?<seed>\d+) \|)?", RegexOptions.Multiline | RegexOptions.CultureInvariant, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex Row();

    [GeneratedRegex(@"^line \d+: (?<what>.+)$", RegexOptions.Multiline | RegexOptions.CultureInvariant, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex Broken();
}
