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

    /// <value>Why waiting any longer is useless; null: it is not.</value>
    public Func<ClusterStatus, Sentence?> Failure { get; init; } = static _ => null;

    /// <value>How a later request has withdrawn the action's goal, so that it ends as cancelled; null: none has.</value>
    public Func<ClusterStatus, Sentence?> Withdrawal { get; init; } = static _ => null;

    /// <value>Asked once the action has succeeded.</value>
    public Func<ClusterStatus, IEnumerable<Sentence>> Findings { get; init; } = static _ => [];

    /// <value>Asked with <see cref="Findings"/>: the groups that the action leaves stopped.</value>
    public Func<ClusterStatus, IEnumerable<string>> Stopped { get; init; } = static _ => [];

    /// <value>What follows a success (false) or a <see cref="Failure"/> (true); null: nothing.</value>
    public Func<ClusterStatus, bool, ActionPlan?> Afterwards { get; init; } = static (_, _) => null;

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

    public ActionPlan Following(Relocation relocation) => this with
    {
        WaitsFor = relocation.WaitsFor,
        Failure = relocation.Failure,
        Findings = relocation.Findings,
        Stopped = relocation.Stopped,
        ThroughWithin = relocation.Within,
    };
}
