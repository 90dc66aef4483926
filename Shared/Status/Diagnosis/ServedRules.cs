using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Remedies;
using static ClusterPortal.Shared.Contracts.ProblemSeverity;
using static ClusterPortal.Shared.Status.Diagnosis.Finding;

namespace ClusterPortal.Shared.Status.Diagnosis;

/// <summary>VIPs and services that have stopped answering their observers, whether or not another rule knows why.</summary>
internal static class ServedRules
{
    /// <summary>The findings of the other rules, and these, which have them as causes.</summary>
    public static IEnumerable<Finding> After(ClusterView view, IReadOnlyList<Finding> known)
    {
        var failing = view.Served.All.Where(one => one.FailsFor.Count > 0).ToList();
        var vips = failing.Where(one => one.Service is null).ToLookup(one => (one.Address, one.State));

        // A service whose VIP is down is no second problem.
        var own = failing.Where(one => one.Service is null || !vips.Contains((one.Address, one.State)));
        return [.. known, .. own.GroupBy(one => (one.Group, one.Service, one.State)).Select(alike => Of(view, [.. alike], known))];
    }

    private static Finding Of(ClusterView view, List<ServedStatus> alike, IReadOnlyList<Finding> known)
    {
        var first = alike[0];
        var (what, isDown) = (first.Service ?? Some(alike.Select(one => one.Address!)), first.State == ServedState.NotServed);
        var owners = alike.SelectMany(one => view.HoldersOf(one.Address!)).Distinct(StringComparer.Ordinal).ToList();
        var observers = alike.SelectMany(one => one.FailsFor).Distinct(StringComparer.Ordinal).ToList();
        var kind = first.Service is null ? SubjectKind.Group : SubjectKind.Service;
        var subject = first.Service ?? first.Group;
        return new(isDown ? ProblemCode.NotServed : ProblemCode.PartlyServed, isDown ? Critical : Warning, kind, subject,
            isDown ? (Sentence)$"{what} is not served. {Sentence.Reported(first.Message)}"
                : $"Not every node reaches {what}. {Sentence.Reported(first.Message)}",
            !isDown ? ProblemRemedies.CheckObserver(Some(observers))
                : owners.Count > 0 ? ProblemRemedies.CheckOwner(Some(owners)) : ProblemRemedies.FixCauses)
        {
            Nodes = isDown ? owners : observers,
            Since = isDown ? alike.Min(one => one.Since) : null,
            Data = [("address", first.Address), ("group", first.Group), ("service", first.Service), ("observers", Names(observers))],
            Suspects = [.. known.Where(cause => isDown ? Explains(cause, first, owners, view) : IsOn(cause, observers))
                .Select(c => c.Key)],
        };
    }

    /// <summary>Whatever is wrong with the group, the service or the owner, so that a new rule needs no entry here.</summary>
    private static bool Explains(Finding cause, ServedStatus outage, List<string> owners, ClusterView view) => cause.Kind switch
    {
        _ when cause.Severity == Info => false,
        SubjectKind.Cluster => cause.Severity == Critical,
        SubjectKind.Group => cause.Subject == outage.Group && (cause.Severity == Critical || cause.Nodes.Any(owners.Contains))
            && cause.Code != ProblemCode.GroupPinned,
        SubjectKind.Condition =>
            cause.Subject.StartsWith(outage.Group + "/", StringComparison.Ordinal) && cause.Nodes.Any(owners.Contains),
        SubjectKind.Service => cause.Severity == Critical
            && (cause.Subject == outage.Service
                || (outage.Service is null && view.Served.OfService(cause.Subject)?.Address == outage.Address)),
        SubjectKind.Node => IsOn(cause, owners),
        _ => false,
    };

    private static bool IsOn(Finding cause, List<string> nodes) =>
        cause is { Kind: SubjectKind.Node, Severity: > Info } && nodes.Contains(cause.Subject);
}
