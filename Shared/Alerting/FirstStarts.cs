using System.Collections.Immutable;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Shared.Alerting;

/// <summary>Which of a cluster's groups have ever run, and which nodes have ever joined. What never ran has no outage.</summary>
/// <param name="IsLoaded">Until the stored ones are added, everything counts as started, so that no alert is lost.</param>
public sealed record FirstStarts(ImmutableHashSet<string> Subjects, bool IsLoaded)
{
    public static readonly FirstStarts Unknown = new([with(StringComparer.Ordinal)], IsLoaded: false);

    /// <summary>Stands for the whole topology of a cluster that a portal before 0.4.0 created.</summary>
    private const string Everything = "*";

    private const string Cluster = "cluster";

    /// <value>Some group has run, even if it has been removed since.</value>
    public bool HasStarted => Has(Cluster);

    public bool HasRun(string group) => Has(Group(group));

    public bool HasJoined(string node) => Has(Node(node));

    public FirstStarts WithStored(IEnumerable<string> stored, ClusterView view) =>
        new FirstStarts(Subjects.Union(stored), IsLoaded: true).With(view);

    /// <summary>With what runs now, and without what has left the topology. The same instance if that changes nothing.</summary>
    public FirstStarts With(ClusterView view)
    {
        var all = Subjects.Contains(Everything);
        List<string> groups =
            [.. view.Groups.Where(g => all || Subjects.Contains(Group(g.Name)) || Ran(g, view)).Select(g => Group(g.Name))];
        List<string> subjects =
        [
            .. groups,
            .. view.Status.Nodes.Select(n => n.Name).Where(n => all || Subjects.Contains(Node(n)) || view.Members.Contains(n)).Select(Node),
        ];
        if (groups.Count > 0 || Subjects.Contains(Cluster))
            subjects.Add(Cluster);
        return Subjects.SetEquals(subjects) ? this : this with { Subjects = [with(StringComparer.Ordinal), .. subjects] };
    }

    /// <summary>Events show a start that the portal missed. What a predecessor serves has clients already.</summary>
    private static bool Ran(GroupView group, ClusterView view) => group.Owners.Count > 0
        || view.Reports.Any(report => report.CutOver is { Predecessors.Count: > 0 })
        || view.Status.RecentEvents.Any(e => e.Kind == EventKind.GroupStarted && e.Data.GetValueOrDefault("group") == group.Name);

    private static string Group(string name) => "group:" + name;

    private static string Node(string name) => "node:" + name;

    private bool Has(string subject) => !IsLoaded || Subjects.Contains(subject);
}
