using System.Collections.Concurrent;
using System.Globalization;
using System.Text.RegularExpressions;
using ClusterPortal.Agent.Operations.Readiness;
using ClusterPortal.Server.Tests.Cli;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Remedies;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Server.Tests.Remedies;

/// <summary>An operator reads the remedy that <c>status</c> prints, does what it says, and the problem goes.</summary>
public sealed class PrintedRemedyTests
{
    private const string Placeholder = @"\b(?:NODE|GROUP|RESOURCE|SERVICE|CLUSTER|CONDITION|DEVICE|INTERFACE)\b";

    private static readonly ConcurrentDictionary<string, Task> Parsed = new(StringComparer.Ordinal);

    public static TheoryData<string> Cases => [.. RemedyCases.All.Select(NameOf)];

    [Theory]
    [MemberData(nameof(Cases))]
    public async Task The_printed_remedy_ends_the_problem(string name)
    {
        var one = RemedyCases.All.Single(other => NameOf(other) == name);
        var cluster = new TroubledCluster(one.Story);
        foreach (var step in one.Steps.Select(step => step.Split(" => ")))
        {
            cluster.Do("after 15 s");
            var view = ClusterView.Of(cluster.Status());
            Assert.All(EveryRemedy(view), remedy => Assert.DoesNotMatch(Placeholder, remedy));
            var printed = Printed(view, one.Code);
            var found = Regex.Match(printed, step[0].Replace('\'', '"'), RegexOptions.Multiline, Wait.Patience);
            Assert.True(found.Success, $"The remedy is \"{printed}\". Problems: {string.Join(", ", view.Problems.Select(p => p.Key))}");
            foreach (var line in found.Result(step[1]).Split(" | "))
            {
                if (line.Split(' ') is ["clusterportal", .. var arguments])
                    await Parsed.GetOrAdd(line, _ => AssertParsesAsync(arguments));
                cluster.Do(line);
            }
        }

        cluster.Do("after 30 s");
        var left = ClusterView.Of(cluster.Status()).Problems;
        Assert.DoesNotContain(one.Code, left.Select(problem => problem.Code));
        if (one is not ({ Code: ProblemCode.WaitingForAgents } or { Code: ProblemCode.AddressTwice, Cause: "standby" })) // first steps
            Assert.Empty(left.Where(problem => problem.Severity == ProblemSeverity.Critical).Select(problem => problem.Message));
    }

    [Fact]
    public void Every_code_has_a_case_or_a_reason()
    {
        var listed = RemedyCases.All.Select(one => one.Code).Distinct().Concat(RemedyCases.NotSimulated.SelectMany(gap => gap.Codes));
        var wrong = CodesOf(typeof(ProblemCode)).Concat(CodesOf(typeof(NodeWarning))).Where(code => listed.Count(c => c == code) != 1);
        Assert.True(!wrong.Any(), $"List these in either RemedyCases.All or RemedyCases.NotSimulated: {string.Join(", ", wrong)}");
    }

    [Fact]
    public void Only_the_manuals_sentences_have_placeholders()
    {
        var generic = MessageCatalog.Read(typeof(MessageCatalog), CultureInfo.InvariantCulture)
            .Where(message => Regex.IsMatch(message.Value, Placeholder, RegexOptions.None, Wait.Patience)).Select(message => message.Key);
        Assert.Equal(["remedy.hint-group-blocked", "remedy.replica-degraded", "remedy.replica-lost", "remedy.replica-split"],
            generic.Order(StringComparer.Ordinal));

        List<string> warnings = [.. CodesOf(typeof(NodeWarning)).Select(code => code + " r0")];
        var view = ClusterView.Of(new TroubledCluster(RemedyCases.Service).Status().With("host1", r => r with { Warnings = warnings }));
        Assert.Empty(CodesOf(typeof(NodeWarning)).Except(view.Problems.Select(problem => problem.Code)));
        Assert.All(EveryRemedy(view), remedy => Assert.DoesNotMatch(Placeholder, remedy));
    }

    [Theory]
    [InlineData("dismissed")]
    [InlineData("declared standby")]
    public void Nothing_suggests_online_where_it_would_not_help(string cause)
    {
        var story = RemedyCases.All.Single(one => (one.Code, one.Cause) == (ProblemCode.GroupDown, cause)).Story;
        var view = ClusterView.Of(new TroubledCluster(story + " | after 15 s").Status());

        Assert.NotEmpty(Printed(view, ProblemCode.GroupDown));
        Assert.All(EveryRemedy(view), remedy => Assert.DoesNotContain("online", remedy, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(RemedyCases.Typo)]
    [InlineData($"{RemedyCases.Service} | extra cannot start on host1 | extra cannot start on host2"
        + $" | revise: web is taken over by timeout; group web of {RemedyCases.Vip}, service app, service extra | after 2 s")]
    public void Readiness_foresees_the_failover_of_an_incomplete_group(string story)
    {
        var cluster = new TroubledCluster(story);
        Assert.DoesNotContain(ReadinessCheck.Of(cluster.Status(), cluster.Cluster.Topology).Risks, r => r.Failure == ReadinessRisk.Node);
        Assert.DoesNotContain(ClusterView.Of(cluster.Status()).Problems, problem => problem.Code == ProblemCode.NoStandby);

        cluster.Do("power off host1");
        cluster.Do("after 15 s");

        var view = ClusterView.Of(cluster.Status());
        Assert.Equal(["host2"], view.HoldersOf(RemedyCases.Vip));
        Assert.Equal(["host2"], view.Problems.Single(problem => problem.Code == ProblemCode.GroupIncomplete).Nodes);
    }

    private static string NameOf(RemedyCase one) => $"{one.Code}: {one.Cause}";

    private static IEnumerable<string> CodesOf(Type type) => type.GetFields().Select(field => (string)field.GetRawConstantValue()!);

    private static string Printed(ClusterView view, string code) =>
        string.Join('\n', view.Problems.Where(problem => problem.Code == code).SelectMany(problem => Lines(view, problem)));

    private static IEnumerable<string> Lines(ClusterView view, ClusterProblem problem) => ProblemWords.PlanOf(view, problem) is { } plan
        ? plan.Remedies.Select(remedy => PlacementWords.Remedy(plan, remedy))
        : [ProblemWords.Remedy(problem)];

    /// <summary>Those of the status, alerts, the dashboard's tables and readiness.</summary>
    private static IEnumerable<string> EveryRemedy(ClusterView view) =>
    [
        .. view.Problems.SelectMany(problem => Lines(view, problem).Append(ProblemWords.Remedy(problem))),
        .. view.Groups.SelectMany(group => group.Plan?.Candidates ?? []).Select(candidate => $"{CandidateRemedies.For(candidate)}"),
        .. ReadinessCheck.Of(view.Status, view.Status.Topology).Risks.Select(risk => risk.Remedy),
    ];

    /// <summary>The real program gets as far as asking for a login.</summary>
    private static async Task AssertParsesAsync(string[] arguments)
    {
        using var user = new CliUser();
        using var command = user.Start(arguments);
        Assert.Contains("clusterportal login", (await command.EndAsync()).Errors, StringComparison.Ordinal);
    }
}
