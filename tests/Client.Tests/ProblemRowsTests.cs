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
