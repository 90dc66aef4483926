using ClusterPortal.Agent.Operations.Actions;
using ClusterPortal.Agent.Operations.WhatIf;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Planning;

/// <summary>The state in which a request takes effect: what the nodes run, and what has been admitted before it. It has no I/O.</summary>
/// <param name="newest">The topology of the newest revision.</param>
/// <param name="revisions">The earlier revisions that nodes hold or are to hold, by number.</param>
/// <param name="dueOn">The revision that the portal gives a node now.</param>
internal sealed class Situation(
    ClusterStatus status, ClusterTopology newest, IReadOnlyDictionary<long, ClusterTopology> revisions, Func<string, long> dueOn)
{
    /// <summary>How long the reports on another portal may lack the result of an action that has ended.</summary>
    private static readonly TimeSpan LongestLag = TimeSpan.FromSeconds(10);

    /// <summary>How long an action waits for a revision that is on its way.</summary>
    public static readonly TimeSpan LongestDelivery = TimeSpan.FromSeconds(2);

    private readonly ClusterView _view = ClusterView.Of(status);

    public ClusterStatus Status => status;

    public ClusterTopology Newest => newest;

    /// <value>What the nodes will run if nothing more is released to them.</value>
    public ClusterTopology Due => field ??= Mixed(report => HasRefused(report.Node) ? report.RevisionNumber : dueOn(report.Node));

    public IEnumerable<string> HeldAddresses => _view.WithoutWatch.Reports.SelectMany(report => report.HeldAddresses());

    /// <value>A command that is sent now could overtake a revision, and would then act under another topology than its plan.</value>
    public bool IsDelivering => _view.Reports.Any(report => report.RevisionNumber < dueOn(report.Node) && !HasRefused(report.Node));

    /// <value>For a clone that runs under two revisions, this takes the older copies. Otherwise it takes the newer ones.</value>
    private bool TakesOlderCopies { get; init; }

    private bool IsRollingOut => status.Operations.Any(o => o is { Kind: OperationKind.Apply, State: OperationState.Running });

    /// <summary>A new revision. During a rollout it could be saved only afterwards, so it is planned from that rollout's end.</summary>
    /// <param name="action">The action that makes it, if any.</param>
    public Forecast OfChange(ClusterTopology draft, DraftReview review, OperationRequest? action = null) =>
        CanonicalJson.Write(draft) == CanonicalJson.Write(newest) ? From(newest, newest, action, review) // nothing is saved
        : From(IsRollingOut ? newest : Due, draft, action, review);

    /// <summary>An action that agents carry out. A rollout goes on beside it.</summary>
    public Forecast OfAction(OperationRequest action) => From(Due, Due, action, DraftReview.None,
        later: IsRollingOut && !ReferenceEquals(Due, newest) ? From(newest, newest, action, DraftReview.None) : null);

    /// <summary>The end of the rollout by a return to this topology.</summary>
    public Forecast OfCancellation(ClusterTopology previous) => From(Due, previous, action: null, DraftReview.None);

    private Forecast From(
        ClusterTopology before, ClusterTopology after, OperationRequest? action, DraftReview review, Forecast? later = null)
    {
        var running = Mixed(report => report.RevisionNumber);
        var isRunning = ReferenceEquals(running, before) || CanonicalJson.Write(running) == CanonicalJson.Write(before);
        return new(ReferenceEquals(before, newest) ? status : status with { Topology = Secrets.Hide(before) },
            new(before, after), action, review)
        {
            Running = isRunning ? null : running,
            Admitted = Admitted(),
            Later = later,
            OtherCopies = ReferenceEquals(before, Due) && WithOlderCopies() is { } older
                ? older.From(older.Due, ReferenceEquals(after, before) ? older.Due : after, action, review) : null,
        };
    }

    /// <summary>Null: it would be the same.</summary>
    private Situation? WithOlderCopies()
    {
        if (TakesOlderCopies || !Due.Groups.Any(group => group.OnEveryMember))
            return null;
        var older = new Situation(status, newest, revisions, dueOn) { TakesOlderCopies = true };
        return ReferenceEquals(older.Due, Due) || CanonicalJson.Write(older.Due) == CanonicalJson.Write(Due) ? null : older;
    }

    private bool HasRefused(string node) => status.RecentEvents.Any(e => e.Node == node && e.Kind == EventKind.RevisionRefused
        && e.Data.GetValueOrDefault("revision") == FormattableString.Invariant($"{dueOn(node)}"));

    /// <summary>The oldest revision among the owners and the coordinator, with each group as its own owner has it.</summary>
    private ClusterTopology Mixed(Func<NodeReport, long> numberOf)
    {
        var nodes = _view.Reports.Where(r => r.Membership.Coordinator == r.Node || r.Groups.Any(g => !g.State.IsIdle()))
            .OrderBy(numberOf).Select(r => (Report: r, Topology: revisions.GetValueOrDefault(numberOf(r), newest))).ToList();
        var oldest = nodes.Count == 0 ? newest : nodes[0].Topology;
        var mixed = nodes.Where(node => !ReferenceEquals(node.Topology, oldest))
            .Aggregate(oldest, (topology, node) => WithGroupsOf(node.Report, node.Topology, topology));
        // Two owners that pass a resource between their groups can make a mixture that no revision could be.
        return ReferenceEquals(mixed, oldest) || !TopologyRules.Forbid(TopologyRules.Check(mixed)) ? mixed : oldest;
    }

    private ClusterTopology WithGroupsOf(NodeReport owner, ClusterTopology theirs, ClusterTopology others)
    {
        var held = theirs.Groups.Where(group => owner.Groups.Any(g => g.Group == group.Name && !g.State.IsIdle())).ToList();

        // Each node has its own copy of a clone. The one that counts is the one that a group needs.
        var needed = held.SelectMany(group => group.Constraints).Select(c => c.Group).ToHashSet(StringComparer.Ordinal);
        held.RemoveAll(clone => clone.OnEveryMember && (TakesOlderCopies
            || (!needed.Contains(clone.Name) && others.Groups.Any(group => group.Constraints.Any(c => c.Group == clone.Name)))));
        var replaced = others.Groups.Where(group => held.Exists(g => g.Name == group.Name)).ToList();
        var services = held.SelectMany(group => IpvsCompiler.ServicesOf(theirs, group)).ToList();
        var gone = replaced.SelectMany(group => IpvsCompiler.ServicesOf(others, group)).Select(service => service.Name);
        return others with
        {
            Groups = [.. held.Concat(others.Groups).DistinctBy(g => g.Name, StringComparer.Ordinal)
                .OrderBy(group => (uint)others.Groups.Select(g => g.Name).ToList().IndexOf(group.Name))],
            VirtualServices = [.. services.Concat(others.VirtualServices.ExceptBy(gone, s => s.Name, StringComparer.Ordinal))
                .DistinctBy(s => s.Name, StringComparer.Ordinal)],
        };
    }

    /// <summary>The actions whose result the reports may lack, oldest first. Of two about one node or pin, the later one counts.</summary>
    private List<OperationRequest> Admitted() =>
    [
        .. status.Operations.Where(o => o is { Request: { } request, State: not OperationState.Failed } && Forecast.IsForAgents(request))
            .OrderByDescending(o => o.StartedAt).DistinctBy(o => Topic(o.Request!)).Where(MayNotShow).Reverse()
            .SelectMany(o => WithRelease(o.Request!)),
    ];

    private static (string Kind, string? Subject) Topic(OperationRequest request) => request.Kind switch
    {
        OperationKind.Standby or OperationKind.Online => (OperationKind.Standby, request.Node),
        OperationKind.Move or OperationKind.Release => (OperationKind.Move, request.Group),
        _ => (request.Kind, request.Group ?? request.Target),
    };

    private bool MayNotShow(ClusterOperation operation) => operation.EndedAt is not { } end
        || (status.At - end < LongestLag && status.Nodes.Any(node => _view.IsReporting(node.Name) && node.ReportedAt <= end));

    /// <summary>A move to the preferred node leaves no pin.</summary>
    private IEnumerable<OperationRequest> WithRelease(OperationRequest request) =>
        request is { Kind: OperationKind.Move, Group: { } name, Target: { } target } && _view.Group(name) is { } group
        && MovePlanner.IsPreferred(_view, group, target)
            ? [request, new(OperationKind.Release, Group: name)]
            : [request];
}
