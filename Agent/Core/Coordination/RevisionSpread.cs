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

    /// <summary>A comparison serialises the resources, which is too slow for every evaluation.</summary>
    private readonly Dictionary<(long Revision, string Group), bool> _edited = [];

    /// <summary>Grows whenever a member takes a revision. Null at the beginning of a view, whose failovers must not wait.</summary>
    private long? _sum;
    private Instant _until = Instant.Past;
    private Instant _pausedUntil = Instant.Past;

    /// <summary>Null: the members agree, or have had their time.</summary>
    public Wait? Pending { get; private set; }

    /// <summary>The members that have had their time, and whose earlier revision gives the group other resources.</summary>
    public NodeSet Behind(string group)
    {
        var behind = NodeSet.None;
        foreach (var member in Pending is null ? members.All : NodeSet.None)
        {
            if (members.RevisionOf(member) is var revision && revision != cluster.Revision && IsEditedSince(revision, group))
                behind = behind.With(member);
        }

        return behind;
    }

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
        if (sum != _sum)
            _edited.Clear();
        _sum = sum;
        Pending = _until > step.Now ? new Wait(WaitReason.Revision, cluster.Name(oldest)) : null;
        if (Pending is not null)
            wakeUp.By(_until);
    }

    private bool IsEditedSince(long revision, string group) => _edited.TryGetValue((revision, group), out var isEdited)
        ? isEdited
        : _edited[(revision, group)] =
            cluster.History.Find(revision, group) is not null && !cluster.History.Same(revision, cluster.Revision, group);
}
