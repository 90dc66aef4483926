using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Remedies;

namespace ClusterPortal.Shared.Status.Diagnosis;

/// <summary>Standbys that the coordinator would choose, but at which clients would get no answer.</summary>
public static class StandbyRules
{
    /// <summary>A service that has just returned fails its port's test until the owner repeats that.</summary>
    private static readonly TimeSpan Retested = TimeSpan.FromSeconds(10);

    public static IEnumerable<Finding> Of(ClusterView view) => FailedTests(view).Select(failed => Describe(failed.Owner, failed.Test));

    public static IEnumerable<(string Owner, PortTest Test)> FailedTests(ClusterView view) =>
        from owner in view.Reports
        from test in owner.PortTests ?? []
        where test.Failure is not null && owner.Runs(test.Group) && IsRelied(view, test) && OwnerPasses(view, owner.Node, test)
        select (owner.Node, test);

    public static Sentence RemedyOf(PortTest test) => test switch
    {
        { MayOpenLater: true } => ProblemRemedies.OpenStandbyPortOrCleanUp,
        { Failure: TestFailure.Unreachable } => ProblemRemedies.OpenStandbyPort,
        _ => ProblemRemedies.RepairStandbyService,
    };

    /// <summary>A node that is ruled out has a problem of its own.</summary>
    private static bool IsRelied(ClusterView view, PortTest test)
    {
        var candidate = view.Group(test.Group)?.Plan?.Candidates.FirstOrDefault(one => one.Node == test.Node);
        if (candidate is null or { Verdict: "ruled-out" } || view.ReportOf(test.Node) is not { } standby)
            return false;
        return !standby.Conditions.Any(condition => condition.Group == test.Group && standby.At - condition.Since < Retested);
    }

    private static bool OwnerPasses(ClusterView view, string owner, PortTest failed) => view.ReportOf(failed.Node)?.PortTests?
        .Any(test => test is { Failure: null } && (test.Group, test.Node, test.Port) == (failed.Group, owner, failed.Port)) == true;

    private static Finding Describe(string owner, PortTest test)
    {
        var port = Finding.Number(test.Port);
        Sentence message = $"{test.Group} would not be served on the standby {test.Node}: its port {port} fails a test that {owner} "
            + $"passes ({Sentence.Reported(test.Detail)}).";
        return new Finding(ProblemCode.HostUnready, ProblemSeverity.Warning, SubjectKind.Node, test.Node, message, RemedyOf(test))
        {
            Item = $"{test.Group}:{port}",
            Data = [("group", test.Group)],
        };
    }
}
