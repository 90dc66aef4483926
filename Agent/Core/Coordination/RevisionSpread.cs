using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Core.Coordination;

/// <summary>
/// Members get a revision some milliseconds apart. A plan from their mixed reports can move a group that neither revision would move, so
/// starts and moves wait for the last member. The wait is short, because a staged rollout keeps revisions apart on purpose.
/// </summary>
internal sealed class RevisionSpread(StepContext step, ClusterConfig cluster, MemberReports members, WakeUp wakeUp)
{
    private static readonly TimeSpan LongestWait = TimeSpan.FromMilliseconds(250);

    /// <summary>Grows whenever a member takes a revision. Null at the beginning of a view, whose failovers must not wait.</summary>
    private long? _sum;
    private Instant _until = Instant.Past;
    private Instant _pausedUntil = Instant.Past;

    /// <summary>Null: the members agree, or have had their time.</summary>
    public Wait? Pending { get; private set; }

    public void Update()
    {
        var (sum, newest, oldest) = (0L, cluster.Revision, cluster.Self);
        foreach (var member in members.All)
        {
            if (member != cluster.Self && (cluster.Declared(member) is null || cluster.IsWitness(member)))
                continue;
            var revision = members.RevisionOf(member);
            (sum, newest) = (sum + revision, Math.Max(newest, revision));
            oldest = revision < members.RevisionOf(oldest) ? member : oldest;
        }

        if (members.RevisionOf(oldest) == newest)
            _until = _pausedUntil = Instant.Past;
        else if (sum > _sum && step.Now >= _pausedUntil) // a series of revisions that one member misses must not add up
            (_until, _pausedUntil) = (step.Now + LongestWait, step.Now + (LongestWait * 2));
        _sum = sum;
        Pending = _until > step.Now ? new Wait(WaitReason.Revision, cluster.Name(oldest)) : null;
        if (Pending is not null)
            wakeUp.By(_until);
    }
}
