using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.CutOver;

/// <summary>Sorts the differences between each node's files and the topology into edits, what can be carried over, and the rest.</summary>
internal sealed class FileReview
{
    private const int MostLines = 20;
    private const string Mail = "/alerts/mail";

    private readonly List<NodeFiles> _all;
    private readonly List<NodeFiles> _read;
    private readonly Dictionary<string, SettingPlaces> _places;
    private readonly SelfCheckReview _selfChecks;
    private readonly List<FileDifference> _edited;
    private readonly List<FileDifference> _open;
    private readonly List<FileDifference> _carried = [];

    /// <param name="earlier">Oldest first.</param>
    public FileReview(ClusterTopology topology, IReadOnlyList<ClusterTopology> earlier, List<NodeFiles> nodes, bool mayCarry)
    {
        (_all, _read) = (nodes, nodes.FindAll(own => own.Report.Topology is not null));
        _places = _read.ToDictionary(own => own.Node, own => new SettingPlaces(own), StringComparer.Ordinal);
        _selfChecks = new SelfCheckReview(topology, _read);
        var all = Differences(topology);
        _open = [.. all];
        // If a revision once agreed with the files, somebody has chosen to differ.
        foreach (var former in earlier.TakeWhile(_ => _open.Count > 0).Select(Differences))
            _open.RemoveAll(found => !found.IsAmong(former));
        _edited = [.. all.Except(_open)];
        if (_open is [] || !mayCarry)
            return;
        var merged = WithMail(CarryOver.Of(earlier is [var first, ..] ? first : topology, topology, _read) ?? topology);
        if (TopologyRules.CheckChange(merged, topology).Any(problem => problem.Severity == "error"))
            return;
        var left = Differences(merged);
        if (!_edited.TrueForAll(edit => edit.IsAmong(left)))
            return;
        _carried = _open.FindAll(found => !found.IsAmong(left));
        if (_carried.Count > 0)
            (Merged, _open) = (merged, left.FindAll(found => !found.IsAmong(_edited)));
    }

    /// <value>Null: there is nothing to carry over.</value>
    public ClusterTopology? Merged { get; }

    public IEnumerable<Sentence> Notes =>
    [
        .. Lines(_edited, (d, place) => $"{d.Node}: {d.Setting} has been edited in the topology, so {place} no longer applies."),
        .. Lines(_carried, (d, place) => $"{d.Node}: The take-over sets {d.Setting} for this node as in {place}."),
    ];

    public IEnumerable<Sentence> Obstacles => _selfChecks.Obstacles;

    public IEnumerable<Sentence> Objections =>
    [
        .. _all.Except(_read).Select(own => Unread(own.Node, ErrorIn(own))),
        .. _selfChecks.Objections,
        .. Lines(_open, Differs),
    ];

    public static Sentence Unread(string node, Sentence why) => $"The files of {node} were not compared with the topology. {why}";

    /// <summary>Whether the node would run other checks, or on other interfaces, after the merge.</summary>
    public bool Changes(string node) =>
        _carried.Exists(found => found.Node == node && found.Setting != Mail
            && !found.Setting.EndsWith("/preferences", StringComparison.Ordinal));

    private static Sentence Differs(FileDifference one, string place) => one.Shown is var (inFiles, inTopology)
        ? (Sentence)($"{one.Node}: {place} differs from the topology in {one.Setting}. "
            + $"The file has {inFiles}, but the topology's {inTopology} would apply.")
        : $"{one.Node}: {place} differs from the topology in {one.Setting}. The topology would apply.";

    private static Sentence ErrorIn(NodeFiles own) => own.Report.Lines.FirstOrDefault(l => l.Outcome == ImportOutcome.Error) is { } line
        ? $"{own.PlaceOf(line)}: {line.Said}"
        : Sentence.Join(own.Report.Problems.Select(problem => Sentence.Reported(problem.Message)));

    /// <summary>A watch leaves the recipients out, because keepalived still mails them itself.</summary>
    private ClusterTopology WithMail(ClusterTopology topology)
    {
        var lacking = _read.Where(own => _open.Exists(found => found.Node == own.Node && found.Setting == Mail));
        var all = topology.Alerts.Mail.Union(lacking.SelectMany(own => own.Report.Topology!.Alerts.Mail), StringComparer.Ordinal);
        return topology with { Alerts = topology.Alerts with { Mail = [.. all] } };
    }

    private List<FileDifference> Differences(ClusterTopology topology) => [.. _read.SelectMany(own => own.Differences(topology))];

    private IEnumerable<Sentence> Lines(List<FileDifference> found, Func<FileDifference, string, Sentence> say)
    {
        foreach (var difference in found.Take(MostLines))
            yield return say(difference, _places[difference.Node].Of(difference));
        if (found.Count > MostLines)
            yield return $"The same holds for {found.Count - MostLines} more settings.";
    }
}
