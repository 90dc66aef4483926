using ClusterPortal.Client.Model;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Tests;

public sealed class ProblemRowsTests
{
    [Fact]
    public void An_effect_stands_below_its_own_cause()
    {
        ClusterProblem[] problems =
            [Problem("a"), Problem("b"), Problem("of-a", "a"), Problem("of-b", "b"), Problem("of-both", "of-a", "b")];

        Assert.Equal(["a", "of-a", "b", "of-b", "of-both"], ProblemRows.Of(problems).Select(problem => problem.Key));
    }

    [Fact]
    public void An_outage_comes_first_and_is_not_indented()
    {
        var outage = Problem("group-down", "of-a") with { Severity = ProblemSeverity.Critical, SubjectKind = SubjectKind.Group };

        Assert.Equal([("group-down", false), ("a", false), ("of-a", true)],
            ProblemRows.Of([Problem("a"), Problem("of-a", "a"), outage]).Select(problem => (problem.Key, ProblemRows.IsIndented(problem))));
    }

    private static ClusterProblem Problem(string code, params string[] causes) => new()
    {
        Code = code,
        Severity = ProblemSeverity.Warning,
        SubjectKind = SubjectKind.Node,
        Subject = "",
        Message = code,
        Remedy = new(code),
        Causes = causes,
    };
}
