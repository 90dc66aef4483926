using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Client.Tests;

public sealed class RootCauseTests
{
    [Fact]
    public void An_effect_stands_below_its_own_cause()
    {
        ClusterProblem[] problems =
            [Problem("a"), Problem("b"), Problem("of-a", "a"), Problem("of-b", "b"), Problem("of-both", "of-a", "b")];

        Assert.Equal(["a: of-a of-both", "b: of-b"],
            RootCause.Of(problems).Select(root => $"{root.Problem.Key}: {string.Join(' ', root.Consequences.Select(one => one.Key))}"));
    }

    [Fact]
    public void A_cause_is_as_severe_as_its_outage()
    {
        var outage = Problem("group-down", "of-a") with { Severity = ProblemSeverity.Critical, SubjectKind = SubjectKind.Group };

        var root = RootCause.Of([Problem("b"), Problem("a"), Problem("of-a", "a"), outage])[0];

        Assert.Equal(("a", ProblemSeverity.Critical, "group-down"), (root.Problem.Key, root.Severity, root.Consequences[0].Key));
    }

    [Fact]
    public void Two_causes_of_one_outage_are_equally_severe()
    {
        var outage = Problem("service-dead", "a", "b") with { Severity = ProblemSeverity.Critical };

        Assert.Equal([ProblemSeverity.Critical, ProblemSeverity.Critical],
            RootCause.Of([Problem("a"), Problem("b"), outage]).Select(root => root.Severity));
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
