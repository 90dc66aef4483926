using ClusterPortal.Server.Trials;
using ClusterPortal.Server.WhatIf;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Planning;

/// <summary>What clients would notice of a change or an action, found by playing it on the agents' own code.</summary>
/// <param name="action">Null for a change of the topology alone.</param>
internal sealed class Forecast(ClusterStatus status, TopologyDelta delta, OperationRequest? action, DraftReview review)
{
    /// <summary>A downtime that grows when untimed programs take this long, instead of no time, depends on them and is unknown.</summary>
    private static readonly TimeSpan Slow = TimeSpan.FromSeconds(10);

    /// <summary>The action may stop, restart or move something.</summary>
    public static bool Knows(OperationRequest request) => OperationRequest.HasPlan(request.Kind);

    /// <summary>Null unless every group stays as it is.</summary>
    public Outlook? WithoutPrediction() => delta.ChangesCluster || IsForAgents(action) ? null
        : new(new ImpactList(ClusterView.Of(status), delta, fast: null, slow: null).All(), Caveats: []);

    public (WhatIfAnswer Predicted, Outlook Outlook) Predict()
    {
        var view = ClusterView.Of(status);
        var (fast, impacts) = Interruptions(view, joining: []);
        var groups = fast.Answer.Groups.Select(group => impacts.IsTimed(Served.Group(group.Group)) ? group : group with { GapMs = null });
        var (all, notes) = (impacts.All(), fast.Answer.Notes.Concat(DelayedFailbacks(fast.Answer)));
        List<string> added = [.. delta.After.Nodes.Select(n => n.Name).Where(name => delta.Before.Nodes.All(old => old.Name != name))];
        if (added.Count > 0 && Interruptions(view, added).Impacts.All() is var joined && joined.Any(impact => added.Contains(impact.To!)))
        {
            // A new node may get its agent much later, so what stops without it stays a stop.
            var stops = all.Where(impact => impact.Effect == ImpactEffect.Stop);
            all = [.. stops.Concat(joined).Concat(all).DistinctBy(impact => (impact.Kind, impact.Subject))];
            notes = notes.Append(Sentence.Text($"A move to a new node is listed even if it happens only when that node's agent joins."));
        }

        return (fast.Answer with { Groups = [.. groups], Notes = [.. notes] },
            new(all, new Caveats(view, delta, review).All(fast.IsWhole, all)));
    }

    private (ChangeOutcome Fast, ImpactList Impacts) Interruptions(ClusterView view, IReadOnlyList<string> joining)
    {
        var hosts = Hosts(untimed: TimeSpan.Zero);
        var fast = Play(hosts, joining);
        return (fast, new ImpactList(view, delta, fast, hosts.HasGuessed ? Play(Hosts(Slow), joining) : fast));
    }

    private static bool IsForAgents(OperationRequest? request) =>
        request?.Kind is OperationKind.Standby or OperationKind.Online or OperationKind.Move or OperationKind.Restart
            or OperationKind.Fence;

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
        && action?.Kind is null or OperationKind.Online or OperationKind.EndMaintenance
        && delta.After.Groups.Any(g => g.Name == moved.Group
            && g.FailbackTo(moved.After, delta.After.Failback).Mode == FailbackMode.After))
        ? [Sentence.Text($"A failback is listed even if it happens only after its delay.")]
        : [];

    private KnownHosts Hosts(TimeSpan untimed) =>
        new(status, delta.Before) { Lacking = review.Lacking, Isolated = review.Isolated, Untimed = untimed };

    private ChangeOutcome Play(KnownHosts hosts, IReadOnlyList<string> joining) =>
        new Prediction(status, WithoutDelays(delta.Before)) { Joining = joining }
            .Change(delta.ChangesCluster || !IsForAgents(action) ? WithoutDelays(delta.After) : null, action, hosts);
}
