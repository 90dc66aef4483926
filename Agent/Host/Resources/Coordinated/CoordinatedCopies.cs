using System.Collections.Concurrent;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Placement;
using ClusterPortal.Agent.Host.Attributes;
using ClusterPortal.Agent.Host.Control;
using ClusterPortal.Agent.Host.Resources.Kinds;
using ClusterPortal.Agent.Host.Scheduling;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Resources.Coordinated;

/// <summary>This node's coordinated copies, between the core's attributes and the rest of the agent. Safe from any thread.</summary>
/// <param name="started">The groups as they were started here.</param>
internal sealed class CoordinatedCopies(CopySurroundings around, Func<IEnumerable<Group>> started) : IDisposable
{
    private readonly ConcurrentDictionary<string, Lazy<CoordinatedCopy>> _copies = new(StringComparer.Ordinal);
    private readonly Lazy<Worker> _worker = new(() => new Worker("attributes"));
    private bool _hasResumed;

    public AttributeClient Client => around.Client;

    public IEnumerable<string> Warnings => All.Where(copy => IsDeclared(copy.Clone.Name)).SelectMany(CopyStatus.WarningsOf);

    private IEnumerable<CoordinatedCopy> All => _copies.OrderBy(copy => copy.Key, StringComparer.Ordinal).Select(copy => copy.Value.Value);

    public IResourceKind KindOf(OcfResource clone, PrimaryResource? role) =>
        role is null ? new CoordinatedClone(clone, Of(clone)) : new CoordinatedRole(role, Of(clone));

    /// <summary>From the loop's thread, which must not wait for a lock.</summary>
    public void Take(AttributeStatus status) => _worker.Value.Post(() =>
    {
        // After a restart in place nothing asks for a copy before its next monitor, but notifications may be due.
        foreach (var clone in _hasResumed ? [] : CoordinatedIn(started()))
            Of(clone);
        _hasResumed = true;
        var isNews = status.Access != Client.Access || !ReferenceEquals(status.Table, Client.Table);
        Client.Take(status);
        foreach (var copy in All)
        {
            if (!Client.IsOnline)
                copy.Agent.QuorumLost();
            copy.Turns.Follow();
            copy.Watch.Follow();
        }

        if (isNews)
            around.Changed();
    });

    /// <summary>Null: the clone is not coordinated.</summary>
    public CopyRating? Rate(string clone) => !IsDeclared(clone) ? null
        : _copies.GetValueOrDefault(clone)?.Value is { } copy && Client.Access == AttributeAccess.Current
            ? copy.Watch.Rate(
                copy.KeptScore ?? (copy.IsHealthy || copy.State.Role == CopyRole.Primary ? copy.ScoreIn(Client.Table) : null))
            : new(Score: null, []);

    /// <summary>The built-in conditions that keep copies from starting.</summary>
    public IEnumerable<ConditionReport> Obstacles(IReadOnlyList<Group> groups) =>
        PromotionScores.WithoutAttributes(groups, Client.Access).Concat(Holds(groups));

    /// <summary>The hold of a clone that has been edited since is void.</summary>
    private IEnumerable<ConditionReport> Holds(IReadOnlyList<Group> groups) =>
        from clones in groups
        from clone in CoordinatedIn([clones])
        let copy = _copies.GetValueOrDefault(clone.Name)?.Value
        let reason = copy?.Watch.Hold.Reason
        where reason is not null && Planner.SameRun(clone, copy.Clone)
        select new ConditionReport
        {
            Group = clones.Name,
            Name = clone.Name,
            Kind = ConditionReport.HostKind,
            State = ConditionState.Failing,
            RulesOut = true,
            Detail = Sentence.Text(reason),
        };

    public bool IsCopyOrRole(string resource) => IsDeclared(resource) || (around.Topology()?.Groups ?? [])
        .Any(group => group.Resources.Any(one => one is PrimaryResource role && role.Name == resource && IsDeclared(role.Of)));

    public ControlResponse Command(string? name, Func<CopyCommands, ControlResponse> run) =>
        CoordinatedIn(around.Topology()?.Groups ?? []).FirstOrDefault(clone => clone.Name == name) is { } found
        && StatusTools.NodesOf(around.Topology(), found.Name).Contains(Client.Node)
            ? run(new(Of(found)))
            : new(Ok: false, Error: $"{Client.Node} has no coordinated clone {name}. Give the name that status shows after \"copy\".");

    /// <summary>For an operator. It ends before the control socket's client gives up.</summary>
    public ToolAnswer CrmAttribute(IEnumerable<string> arguments)
    {
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(5));
        return !_worker.IsValueCreated ? ToolAnswer.NotFound("coordinated clone, so the cluster keeps no attributes")
            : new AttributeTools(Client, around.Topology(), resource: "", timeout.Token).CrmAttribute("crm_attribute", arguments);
    }

    public NodeReport AddTo(NodeReport report)
    {
        var table = Client.Access == AttributeAccess.Current ? Client.Table : AttributeTable.Empty;
        var copies = All.Where(copy => copy.IsHealthy).Select(copy => CopyStatus.ReportOf(copy, table)).ToList();
        var attributes = table.Values.Where(value => !value.Key.IsInternal)
            .Select(value => new AttributeReport(value.Key.Name, value.Value ?? "",
                value.IsPrivate ? "private" : value.Key.EndsWithNode ? "reboot" : "forever", value.Key.Node is "" ? null : value.Key.Node))
            .OrderBy(one => one.Node, StringComparer.Ordinal).ThenBy(one => one.Name, StringComparer.Ordinal).ToList();
        return report with { Copies = copies is [] ? null : copies, Attributes = attributes is [] ? null : attributes };
    }

    public void Dispose()
    {
        if (_worker.IsValueCreated)
            _worker.Value.Dispose();
        Client.Take(new(AttributeAccess.NoQuorum, Client.Table, []));
        foreach (var copy in All)
            copy.Dispose();
    }

    private static IEnumerable<OcfResource> CoordinatedIn(IEnumerable<Group> groups) =>
        groups.SelectMany(group => group.Resources).OfType<OcfResource>().Where(ocf => ocf.Coordinated == true);

    private bool IsDeclared(string clone) => CoordinatedIn(around.Topology()?.Groups ?? []).Any(ocf => ocf.Name == clone);

    private CoordinatedCopy Of(OcfResource clone) =>
        _copies.GetOrAdd(clone.Name, new Lazy<CoordinatedCopy>(() => new(clone, around))).Value;
}
