using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Placement;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Coordination;

/// <summary>One group's state in the view, for one evaluation. Nodes are indexes of the roster.</summary>
internal sealed class GroupInView(Group declared, LastOrder order, GroupHistory history)
{
    /// <summary>Those of <see cref="Running"/> on which it was only left running.</summary>
    private NodeSet _leftRunning;

    public Group Declared { get; } = declared;

    public string Name => Declared.Name;

    public LastOrder Order { get; } = order;

    public GroupHistory History { get; } = history;

    /// <summary>The members on which it is not proven stopped.</summary>
    public NodeSet Running { get; private set; }

    public NodeSet StartedOn { get; private set; }

    /// <summary>Those of <see cref="Running"/> that are stopping it, or are blocked.</summary>
    public NodeSet Leaving { get; private set; }

    /// <summary>The members whose latest report is too old to count.</summary>
    public NodeSet Unreported { get; private set; }

    /// <inheritdoc cref="RevisionSpread.Behind"/>
    public NodeSet Behind { get; init; }

    /// <summary>A start or stop is under way.</summary>
    public bool InTransition { get; private set; }

    /// <inheritdoc cref="GroupEntry.Restarting"/>
    public bool Restarting { get; private set; }

    /// <summary>Those that may keep it: a working copy is not given up for one that is leaving, or was only left running.</summary>
    public NodeSet PossibleOwners
    {
        get
        {
            var staying = Leaving == Running ? Running : Running - Leaving;
            return StartedOn.IsEmpty ? staying : staying - _leftRunning;
        }
    }

    /// <summary>The one of <see cref="Running"/> that keeps it; -1: it runs nowhere.</summary>
    public int Owner { get; set; } = -1;

    /// <inheritdoc cref="GroupFacts.AwaitsOperator"/>
    public bool AwaitsOperator { get; set; }

    public GroupPlan Plan { get; private set; } = null!;

    /// <summary>Where the plan puts it; -1: nowhere.</summary>
    public int Target { get; private set; } = -1;

    /// <summary>Nothing rules the owner out, so another node is merely better.</summary>
    public bool MayStay => Plan.Group.Owner >= 0 && Plan.Candidates[Plan.Group.Owner].Obstacles.Count == 0;

    /// <summary>It has to stop because a group that it needs stops or passes on a restart, directly or through others.</summary>
    public bool LosesDependency { get; set; }

    /// <summary>It is started where the plan puts it.</summary>
    public bool Started => OwnerIsTarget && StartedOn.Contains(Owner) && !Restarting;

    /// <summary>It is not known to leave its node, so the groups that need it may keep running.</summary>
    public bool Stays => !Unreported.IsEmpty || OwnerIsTarget;

    private bool OwnerIsTarget => Owner >= 0 && Owner == Target && !LosesDependency;

    public void Add(int member, GroupEntry report)
    {
        var state = report.State;
        if (state is GroupState.Stopped or GroupState.Failed)
            return;
        Running = Running.With(member);
        Restarting |= report.Restarting;
        InTransition |= state is GroupState.Stopping or GroupState.Starting;
        if (state == GroupState.Started)
            StartedOn = StartedOn.With(member);
        if (report.IsLeftRunning)
            _leftRunning = _leftRunning.With(member);
        if (state is GroupState.Stopping or GroupState.Blocked)
            Leaving = Leaving.With(member);
    }

    public void AddUnreported(int member) => Unreported = Unreported.With(member);

    public void SetPlan(GroupPlan plan, int target) => (Plan, Target) = (plan, target);
}
