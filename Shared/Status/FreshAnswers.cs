using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Status;

/// <summary>
/// Waits until what was served before a move has answered an observer from its new owner. What is unverified does not block.
/// </summary>
public sealed class FreshAnswers(ClusterView before)
{
    /// <summary>Any answer will do, because a move alters no test.</summary>
    private readonly List<ExpectedAnswer> _expected =
    [
        .. before.Served.All.Where(one => one is { State: ServedState.Served, Address: not null })
            .Select(one => new ExpectedAnswer(one.Group, one.Address!, one.Service, ServedEvidence.Ping, before.OwnerOf(one.Group))),
    ];

    private AnswerWatch Answers => field ??= new(_expected, isAffected: _ => false);

    /// <summary>Null: nothing is left to wait for.</summary>
    public Sentence? WaitsFor(ClusterView now, IEnumerable<GroupView> groups)
    {
        var moved = groups.Where(group => group.Owners is [var owner, ..] && owner != before.OwnerOf(group.Name))
            .Select(group => group.Name).ToHashSet(StringComparer.Ordinal);
        var missing = Answers.Look(now, now.Status.At - before.Status.At, moved.Contains);
        var lost = now.Served.All.Where(one => one.State == ServedState.NotServed && moved.Contains(one.Group))
            .FirstOrDefault(one => _expected.Exists(was => was.Address == one.Address && was.Service == one.Service));
        if (lost is not null)
            return $"{lost.Service ?? lost.Address} is not served. {Sentence.Reported(lost.Message)}";
        return missing is null ? null : (Sentence)$"no observer has had an answer from {missing.Subject} on its new node yet";
    }
}
