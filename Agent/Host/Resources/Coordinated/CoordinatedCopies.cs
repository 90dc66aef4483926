using System.Collections.Concurrent;
using ClusterPortal.Agent.Core.Databases;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Placement;
using ClusterPortal.Agent.Core.Promotion;
using ClusterPortal.Agent.Core.Routines;
using ClusterPortal.Agent.Host.Platform.Programs;
using ClusterPortal.Agent.Host.Resources.Attributes;
using ClusterPortal.Agent.Host.Resources.Kinds;
using ClusterPortal.Agent.Host.State.Control;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Resources.Coordinated;

/// <summary>This node's coordinated copies, between the core's attributes and the rest of the agent. Safe from any thread.</summary>
/// <param name="started">The groups as they were started here.</param>
internal sealed class CoordinatedCopies(CopySurroundings around, Func<IEnumerable<Group>> started)
{
    public const string AcceptVerb = "accept-database";
    public const string RebuildVerb = "rebuild";

    /// <summary>A machine is created by its first use on the routines' thread.</summary>
    private readonly ConcurrentDictionary<string, (CoordinatedHost Host, Lazy<CopyMachine> Machine)> _copies = new(StringComparer.Ordinal);
    private volatile bool _hasStatus;

    public IEnumerable<string> Warnings => All.Where(copy => IsDeclared(copy.Host.Clone.Name)).SelectMany(copy => (string?[])
    [
        copy.Host.Refused is { } call ? NodeWarning.Of(NodeWarning.ToolRefused, $"{copy.Host.Clone.Name}: {ProgramEnd.Excerpt(call)}")
            : null,
        .. copy.Machine.Status.Warnings,
    ]).OfType<string>();

    private AttributeSession Session => around.Session;

    private IEnumerable<(CoordinatedHost Host, CopyMachine Machine)> All => _copies.Values.Where(copy => copy.Machine.IsValueCreated)
        .Select(copy => (copy.Host, copy.Machine.Value)).OrderBy(copy => copy.Host.Clone.Name, StringComparer.Ordinal);

    public Lazy<CopyMachine> MachineOf(OcfResource clone, PrimaryResource? role)
    {
        var (host, machine) = Of(clone);
        if (role is null || Planner.SameRun(host.Clone, clone))
            host.Clone = clone;
        return machine;
    }

    /// <summary>From the loop's thread, which must not wait.</summary>
    public void Take(AttributeStatus status) => around.Thread.After(TimeSpan.Zero, () =>
    {
        // After a restart in place nothing asks for a copy before its next monitor, but notifications may be due.
        foreach (var clone in _hasStatus ? [] : CoordinatedIn(started()))
            Of(clone);
        _hasStatus = true;
        var isNews = status.Access != Session.Access || !ReferenceEquals(status.Table, Session.Table);
        Session.Take(status);
        foreach (var (_, machine) in _copies.Values)
            machine.Value.Follow();
        if (isNews)
            around.Changed();
    });

    /// <summary>Null: the clone is not coordinated.</summary>
    public CopyRating? Rate(string clone) => !IsDeclared(clone) ? null
        : All.FirstOrDefault(copy => copy.Host.Clone.Name == clone).Machine?.Status.Rating ?? new(Score: null, []);

    /// <summary>The built-in conditions that keep copies from starting.</summary>
    public IEnumerable<ConditionReport> Obstacles(IReadOnlyList<Group> groups) =>
        PromotionScores.WithoutAttributes(groups, Session.Access).Concat(All.SelectMany(copy => copy.Machine.Status.Holds(groups)));

    public bool IsCopyOrRole(string resource) => IsDeclared(resource) || (around.Topology()?.Groups ?? [])
        .Any(group => group.Resources.Any(one => one is PrimaryResource role && role.Name == resource && IsDeclared(role.Of)));

    public ControlResponse Accept(string? clone) => Repair(clone, repairs => repairs.Accept());

    public ControlResponse Rebuild(string? clone, IReadOnlyList<string>? step) =>
        Repair(clone, repairs => repairs.Rebuild(step, process => Directory.Exists("/proc/" + process)));

    /// <summary>By the last table that this node has, so it needs no quorum.</summary>
    /// <param name="nodes">Those that remain. A clone is left out if one of them may have its current data.</param>
    public IEnumerable<(string Clone, string LastPrimary)> StaleOn(IReadOnlyList<string> nodes) =>
        from clone in CoordinatedIn(around.Topology()?.Groups ?? [])
        let all = StatusTools.NodesOf(around.Topology(), clone.Name)
        let copies = new CopyComparison(Session.Table, clone.Name, all)
        where copies.Record is not null && all.Intersect(nodes, StringComparer.Ordinal).All(copies.IsKnownStale)
        select (clone.Name, copies.Record!.Node);

    /// <summary>For an operator. It ends before the control socket's client gives up.</summary>
    public ToolAnswer CrmAttribute(IEnumerable<string> arguments)
    {
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(5));
        return !_hasStatus ? ToolAnswer.NotFound("coordinated clone, so the cluster keeps no attributes")
            : new AttributeTools(around.Client, around.Topology(), resource: "", timeout.Token).CrmAttribute("crm_attribute", arguments);
    }

    public NodeReport AddTo(NodeReport report)
    {
        var table = Session.Access == AttributeAccess.Current ? Session.Table : AttributeTable.Empty;
        var copies = All.Select(copy => copy.Machine.Status.Report).OfType<CopyReport>().ToList();
        var attributes = table.Values.Where(value => !value.Key.IsInternal)
            .Select(value => new AttributeReport(value.Key.Name, value.Value ?? "",
                value.IsPrivate ? "private" : value.Key.EndsWithNode ? "reboot" : "forever", value.Key.Node is "" ? null : value.Key.Node))
            .OrderBy(one => one.Node, StringComparer.Ordinal).ThenBy(one => one.Name, StringComparer.Ordinal).ToList();
        return report with { Copies = copies is [] ? null : copies, Attributes = attributes is [] ? null : attributes };
    }

    private static IEnumerable<OcfResource> CoordinatedIn(IEnumerable<Group> groups) =>
        groups.SelectMany(group => group.Resources).OfType<OcfResource>().Where(ocf => ocf.Coordinated == true);

    private ControlResponse Repair(string? name, Func<CopyRepairs, Routine<RepairAnswer>> run)
    {
        if (CoordinatedIn(around.Topology()?.Groups ?? []).FirstOrDefault(clone => clone.Name == name) is not { } found
            || !StatusTools.NodesOf(around.Topology(), found.Name).Contains(Session.Node))
            return new(Ok: false,
                Error: $"{Session.Node} has no coordinated clone {name}. Give the name that status shows after \"copy\".");
        var machine = Of(found).Machine;
        var answer = around.Thread.Wait(() => run(machine.Value.Repairs), new(Ok: false, "The agent is stopping."));
        return answer.Ok ? new(Ok: true, answer.Text) : new(Ok: false, Error: answer.Text);
    }

    private bool IsDeclared(string clone) => CoordinatedIn(around.Topology()?.Groups ?? []).Any(ocf => ocf.Name == clone);

    private (CoordinatedHost Host, Lazy<CopyMachine> Machine) Of(OcfResource clone)
    {
        if (_copies.TryGetValue(clone.Name, out var known))
            return known;
        var host = new CoordinatedHost(clone, around);
        return _copies.GetOrAdd(clone.Name, (host, new Lazy<CopyMachine>(() => new(host, Session))));
    }
}
