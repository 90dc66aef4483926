using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.WhatIf;

/// <summary>What clients would notice of a change or an action, found by playing it on the agents' own code.</summary>
/// <param name="action">Null for a change of the topology alone.</param>
internal sealed class Forecast(ClusterStatus status, TopologyDelta delta, OperationRequest? action, DraftReview review)
{
    /// <summary>A downtime that grows when untimed programs take this long, instead of no time, depends on them and is unknown.</summary>
    private static readonly TimeSpan Slow = TimeSpan.FromSeconds(10);

    /// <value>What the nodes still run, if the topology before the change is only on its way to them.</value>
    public ClusterTopology? Running { get; init; }

    /// <value>The actions that take effect before this one, and that the reports may not show yet.</value>
    public IReadOnlyList<OperationRequest> Admitted { get; init; } = [];

    /// <value>The same action at the end of the rollout that is under way. What it would stop then counts too.</value>
    public Forecast? Later { get; init; }

    /// <value>The same request, judged by the other copies of the clones that run under two revisions. Its impacts count too.</value>
    public Forecast? OtherCopies { get; init; }

    public ClusterStatus Status => status;

    public TopologyDelta Delta => delta;

    public bool IsAction => action is not null;

    private bool IsAhead => Running is not null || Admitted.Count > 0;

    public static bool IsForAgents(OperationRequest? request) =>
        request?.Kind is OperationKind.Standby or OperationKind.Online or OperationKind.Move or OperationKind.Release
            or OperationKind.Restart or OperationKind.Cleanup or OperationKind.Fence;

    /// <summary>Null unless every group stays as it is.</summary>
    public Outlook? WithoutPrediction() => delta.ChangesCluster || IsForAgents(action) || OtherCopies is not null ? null
        : new(new ImpactList(ClusterView.Of(status), delta, review, fast: null, slow: null) { IsAhead = IsAhead }.All(), Caveats: []);

    public (WhatIfAnswer Predicted, Outlook Outlook) Predict(CancellationToken cancellationToken = default)
    {
        var (outcome, outlook) = Play(cancellationToken);
        return (outcome.Answer, outlook);
    }

    public (ChangeOutcome Outcome, Outlook Outlook) Play(CancellationToken cancellationToken = default)
    {
        var view = ClusterView.Of(status);
        var (fast, impacts) = Interruptions(view, joining: [], cancellationToken);
        var groups = fast.Answer.Groups.Select(group => impacts.IsTimed(Served.Group(group.Group)) ? group : group with { GapMs = null });
        var (all, notes) = (impacts.All(), fast.Answer.Notes.Concat(DelayedFailbacks(fast.Answer)));
        var final = fast;
        if (Joining(view) is [_, ..] joining)
        {
            (final, var joined) = Interruptions(view, joining, cancellationToken);
            if (joined.All() is var then && then.Any(impact => joining.Contains(impact.To!)))
            {
                all = WithJoining(all, then);
                notes = notes.Append(Sentence.Text($"A move to a new or readdressed node is listed even if that node joins only later."));
            }
        }

        var side = new SideEffects(view, delta, action);
        var later = Later?.Predict(cancellationToken).Outlook.Impacts
            .Where(impact => impact.Effect is ImpactEffect.Stop or ImpactEffect.Fence) ?? [];
        all = [.. side.Fencing(fast).Concat(later).Concat(all).Concat(OtherCopies?.Predict(cancellationToken).Outlook.Impacts ?? [])
            .DistinctBy(impact => (impact.Kind, impact.Subject))];
        var caveats = new Caveats(view, delta, review);
        return (fast with { Answer = fast.Answer with { Groups = [.. groups], Notes = [.. notes] } },
            new(all, [.. caveats.All(fast, all), .. OfRollback(caveats, all, cancellationToken)]) { Latent = side.Latent(final) });
    }

    /// <summary>A running group outlasts a lost node or a maintenance, but the same group may be unable to start.</summary>
    private IEnumerable<string> OfRollback(Caveats caveats, IReadOnlyList<Impact> impacts, CancellationToken cancellationToken)
    {
        var stopped = impacts.Where(impact => impact.Effect == ImpactEffect.Stop).Select(impact => impact.Group).ToList();
        if (stopped.Count == 0 || action is not null || !delta.ChangesCluster)
            return [];
        var view = ClusterView.Of(status);
        var isWhole = view.Problems.Count == 0 && delta.Before.Groups.All(group => group.Unmanaged != true)
            && delta.Before.Nodes.All(node => !node.Maintenance && view.IsReporting(node.Name));
        // The agent of a removed node ends, so no prediction can bring it back.
        if (isWhole || delta.Before.Nodes.Any(old => delta.After.Nodes.All(node => node.Name != old.Name)))
            return [];
        var rollback = Start(joining: [], cancellationToken).Rollback(WithoutDelays(delta.After), Hosts(TimeSpan.Zero));
        return rollback.IsWhole ? caveats.OfRollback(rollback, stopped).Take(ProblemLimits.Most) : [];
    }

    /// <summary>The nodes that the change adds, and those that are cut off now and get other addresses or paths.</summary>
    private List<string> Joining(ClusterView view) =>
    [
        .. delta.After.Nodes.Select(n => n.Name).Where(name => delta.Before.Nodes.All(old => old.Name != name)),
        .. delta.Readdressed().Where(name => view.ReportOf(name) is { } report
            ? report.Peers.Any(peer => !peer.Up && view.IsReporting(peer.Node))
            : !view.IsSeenByPeers(name) && !delta.Before.Nodes.First(n => n.Name == name).Addresses
                .SequenceEqual(delta.After.Nodes.First(n => n.Name == name).Addresses)),
    ];

    /// <summary>A node may join much later or never, so what stops without it stays a stop, and a move meanwhile is named too.</summary>
    private static List<Impact> WithJoining(IReadOnlyList<Impact> alone, IReadOnlyList<Impact> joined)
    {
        var first = alone.ToLookup(impact => (impact.Kind, impact.Subject));
        var moves = joined.Select(impact => first[(impact.Kind, impact.Subject)].FirstOrDefault() is { To: { } meanwhile } early
            && impact.To is { } to && to != meanwhile
                ? impact with { Message = Sentence.Text($"{Sentence.Reported(early.Message)} It moves on to {to} when that node joins.") }
                : impact);
        return [.. alone.Where(impact => impact.Effect == ImpactEffect.Stop).Concat(moves).Concat(alone)
            .DistinctBy(impact => (impact.Kind, impact.Subject))];
    }

    private (ChangeOutcome Fast, ImpactList Impacts) Interruptions(
        ClusterView view, IReadOnlyList<string> joining, CancellationToken cancellationToken)
    {
        var hosts = Hosts(untimed: TimeSpan.Zero);
        var fast = Play(hosts, joining, cancellationToken);
        var slow = hosts.HasGuessed ? Play(Hosts(Slow), joining, cancellationToken) : fast;
        return (fast, new(view, delta, review, fast, slow) { IsAhead = IsAhead });
    }

    /// <summary>A failback may be delayed for days, which no prediction can play. Its downtime is the same without the delay.</summary>
    private static ClusterTopology WithoutDelays(ClusterTopology topology)
    {
        return topology with
        {
            Failback = AtOnce(topology.Failback),
            Groups = [.. topology.Groups.Select(group => group with
            {
                Failback = group.Failback is { } own ? AtOnce(own) : null,
                Preferences = [.. group.Preferences.Select(p => p.Failback is { } its ? p with { Failback = AtOnce(its) } : p)],
            })],
        };

        static Failback AtOnce(Failback failback) => failback.Mode == FailbackMode.After ? new() { Mode = FailbackMode.On } : failback;
    }

    private IEnumerable<string> DelayedFailbacks(WhatIfAnswer answer) => answer.Groups.Any(moved =>
        moved is { Before: not null, After: not null } && moved.Before != moved.After
        && action?.Kind is null or OperationKind.Online or OperationKind.EndMaintenance or OperationKind.InService
        && delta.After.Groups.Any(g => g.Name == moved.Group
            && g.FailbackTo(moved.After, delta.After.Failback).Mode == FailbackMode.After))
        ? [Sentence.Text($"A failback is listed even if it happens only after its delay.")]
        : [];

    private KnownHosts Hosts(TimeSpan untimed) =>
        new(status, delta.Before)
        {
            Lacking = review.Lacking,
            Isolated = review.Isolated,
            SilentPings = review.SilentPings,
            Tried = review.Tried,
            Untimed = untimed
        };

    private ChangeOutcome Play(KnownHosts hosts, IReadOnlyList<string> joining, CancellationToken cancellationToken) =>
        Start(joining, cancellationToken)
            .Change(delta.ChangesCluster || !IsForAgents(action) ? WithoutDelays(delta.After) : null, action, hosts);

    private Prediction Start(IReadOnlyList<string> joining, CancellationToken cancellationToken) =>
        new Prediction(Running is null ? status : status with { Topology = Running },
            WithoutDelays(Running is null ? delta.Before : EnabledResources.Of(Running)), cancellationToken)
        { Joining = joining }
            .After(Running is null ? null : WithoutDelays(delta.Before), Admitted);
}
