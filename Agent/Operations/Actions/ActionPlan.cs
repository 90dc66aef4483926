using ClusterPortal.Agent.Operations.Editing;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Actions;

/// <summary>What an action does: asks agents, or changes the topology; and how one sees that it is through.</summary>
/// <param name="Subject">What it is about, for people.</param>
internal sealed record ActionPlan(string Subject)
{
    /// <value>Whose agents are asked, one after the other.</value>
    public IReadOnlyList<string> Nodes { get; init; } = [];

    public AgentCommand? Command { get; init; }

    /// <value>How long an agent may take to answer.</value>
    public TimeSpan AnswerWithin { get; init; } = TimeSpan.FromSeconds(10);

    /// <value>Instead of a command.</value>
    public Func<ClusterTopology, ClusterTopology>? Change { get; init; }

    /// <value>The <see cref="Change"/> together with those that follow <see cref="Afterwards"/>. A prediction plays this one.</value>
    public Func<ClusterTopology, ClusterTopology>? WholeChange { get => field ?? Change; init; }

    /// <value>Why the topology is changed, when the person gave no reason.</value>
    public Sentence Why { get; init; } = $"";

    /// <value>What is still waited for, in words; null: it is through.</value>
    public Func<ClusterStatus, Sentence?> WaitsFor { get; init; } = static _ => null;

    /// <value>How long that may take.</value>
    public TimeSpan ThroughWithin { get; init; } = UsuallyThroughWithin;

    /// <value>An agent is starting or stopping what is waited for. That time does not count, because it has its own limit there.</value>
    public Func<ClusterStatus, bool> IsUnderWay { get; init; } = static _ => false;

    /// <value>Why waiting any longer is useless; null: it is not.</value>
    public Func<ClusterStatus, Sentence?> Failure { get; init; } = static _ => null;

    /// <value>How a later request has withdrawn the action's goal, so that it ends as cancelled; null: none has.</value>
    public Func<ClusterStatus, Sentence?> Withdrawal { get; init; } = static _ => null;

    /// <value>Asked once nothing is waited for.</value>
    public Func<ClusterStatus, IEnumerable<Sentence>> Findings { get; init; } = static _ => [];

    /// <value>Asked with <see cref="Findings"/>: the groups that the action leaves stopped.</value>
    public Func<ClusterStatus, IEnumerable<string>> Stopped { get; init; } = static _ => [];

    /// <value>What follows a success (false) or a <see cref="Failure"/> (true); null: nothing.</value>
    public Func<ClusterStatus, bool, ActionPlan?> Afterwards { get; init; } = static (_, _) => null;

    /// <value>Asked with <see cref="Findings"/>: the state that was reached instead of the purpose, which fails the action.</value>
    public Func<ClusterStatus, Sentence?> Unmet { get; init; } = static _ => null;

    /// <value>Like <see cref="Unmet"/>, for an action whose result is the nodes' answers to its <see cref="Command"/>.</value>
    public Func<IReadOnlyList<(string Node, CommandResult Answer)>, Sentence?> FailureOfAnswers { get; init; } = static _ => null;

    /// <value>What starts the groups again that the action has stopped without consent. <see cref="StopGuard"/> asks it.</value>
    public Func<ClusterStatus, ActionPlan?> UndoOfStop { get; init; } = static _ => null;

    /// <value>Asked when the action fails or runs out of time: what returns the service that it has cost; null: it has cost none.</value>
    public Func<ClusterStatus, ActionPlan?> Undo { get; init; } = static _ => null;

    /// <value>What the action relies on to take over, if it has an <see cref="Undo"/>.</value>
    public Reserves? Reserves { get; init; }

    /// <value>Why the action is accepted but cannot reach its goal until something else changes.</value>
    public Sentence? Obstacle { get; init; }

    /// <value>A lasting effect that the operator may not expect.</value>
    public Sentence? Note { get; init; }

    public static TimeSpan UsuallyThroughWithin => TimeSpan.FromMinutes(2);

    /// <summary>The prediction with this action's obstacle and note.</summary>
    public TopologyPlan AddTo(TopologyPlan plan) => plan with
    {
        Problems = Obstacle is null ? plan.Problems
            : [ValidationProblem.Of("/target", OperationRequest.Obstructed, Obstacle, "warning"), .. plan.Problems],
        Notes = Note is null ? plan.Notes : [Sentence.Text(Note), .. plan.Notes],
    };

    public ActionStep Next(ClusterStatus now)
    {
        if (Withdrawal(now) is { } withdrawal)
            return new ActionStep.Withdrawn(withdrawal);
        if (Failure(now) is { } failure)
            return new ActionStep.Failed(failure);
        return WaitsFor(now) is { } wait ? new ActionStep.Waiting(wait) : new ActionStep.Done();
    }

    /// <summary>For an action that drains real servers and moves no group. It fails if their service loses its other servers.</summary>
    public ActionPlan Draining(IReadOnlyList<ServiceServer> servers, Reserves reserves)
    {
        var loss = new ServiceLoss(reserves, node: null);
        return this with
        {
            Reserves = reserves,
            WaitsFor = now => loss.Current(now) ?? WaitsFor(now),
            Failure = now => loss.Lasting(now) ?? Failure(now),
            Undo = now => loss.Current(now) is null ? null : ServiceReturn.OfServers(Subject, [.. servers.Select(one => one.Name)]),
        };
    }

    public ActionPlan Following(Relocation relocation) => this with
    {
        WaitsFor = relocation.WaitsFor,
        Failure = relocation.Failure,
        Findings = relocation.Findings,
        Stopped = relocation.Stopped,
        ThroughWithin = relocation.Within,
        IsUnderWay = relocation.IsUnderWay,
    };
}
