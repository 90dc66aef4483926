using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Status.Diagnosis;

/// <summary>Runs the rules, links each finding to its causes, dates it, and puts the list in order.</summary>
internal sealed class ProblemList
{
    /// <summary>By key, by the key without an item, and by the keys of their other subjects.</summary>
    private readonly ILookup<string, Entry> _entries;

    /// <summary>Causes before their effects.</summary>
    private readonly List<Entry> _linked = [];

    private ProblemList(List<Entry> entries) => _entries = entries.Select(e => (e.Finding.Key, Entry: e))
        .Concat(entries.Where(e => e.Finding.Item is not null)
            .Select(e => (Key: ClusterProblem.KeyOf(e.Finding.Code, e.Finding.Subject), Entry: e)))
        .Concat(entries.SelectMany(e => e.Finding.OtherSubjects,
            (e, other) => (Key: ClusterProblem.KeyOf(e.Finding.Code, other), Entry: e)))
        .ToLookup(found => found.Key, found => found.Entry, StringComparer.Ordinal);

    public static IReadOnlyList<ClusterProblem> Of(ClusterView view)
    {
        var entries = ServedRules.After(view, [.. Findings(view), .. PortalRules.TooOldAgents(view), .. PortalRules.Upkeep(view)])
            .DistinctBy(finding => finding.Key, StringComparer.Ordinal).Select(f => new Entry(f)).ToList();
        var list = new ProblemList(entries);
        entries.ForEach(list.Link);

        // A cause is as urgent as its worst effect: a lost node comes before the outage that it explains.
        foreach (var entry in Enumerable.Reverse(list._linked))
            entry.Causes.ForEach(cause => cause.Urgency = cause.Urgency > entry.Urgency ? cause.Urgency : entry.Urgency);
        var known = (view.Status.Problems ?? []).ToLookup(problem => (problem.Code, problem.Subject));
        foreach (var alike in entries.GroupBy(entry => (entry.Finding.Code, entry.Finding.Subject)))
            Identify([.. alike], known[alike.Key]);
        return [.. entries.OrderByDescending(e => e.Urgency).ThenBy(e => e.Depth).Select(e => Problem(e, Since(e, view)))];
    }

    /// <summary>
    /// Of the problems with one code and subject, one has the key without an item, which programs match on. Each keeps the key that it had.
    /// </summary>
    private static void Identify(List<Entry> alike, IEnumerable<ClusterProblem> known)
    {
        alike.ForEach(entry => entry.Known = known.FirstOrDefault(problem => problem.Item == entry.Finding.Item));
        var plain = alike.Find(entry => entry.Finding.Item is null) ?? alike.Find(entry => entry.Known is { KeyHasItem: not true })
            ?? alike.Find(entry => entry.Known is null);
        alike.ForEach(entry => entry.KeyHasItem = entry != plain);
        if (plain is not null)
            plain.Known ??= known.FirstOrDefault(problem => problem.Item is null); // stored by a portal that knew no items
    }

    private static IEnumerable<Finding> Findings(ClusterView view)
    {
        var revisions = PortalRules.UnknownRevisions(view);
        if (view.Reports.Count == 0)
            return revisions.Append(PortalRules.Silence(view));
        if (view.IsObserved)
            return revisions.Concat(WatchRules.Of(view));
        List<Finding> findings =
        [
            .. revisions, .. NodeRules.Of(view), .. WarningRules.Of(view), .. QuorumRules.Of(view), .. GroupRules.Of(view),
            .. RouteRules.Of(view), .. DirectorRules.Of(view), .. CloudRules.Of(view), .. StandbyRules.Of(view),
            .. ServiceRules.Of(view), .. CertificateRules.Of(view), .. CopyRules.AsynchronousPrimaries(view), .. PortalRules.Agents(view),
            .. LastCopyRules.Of(view), .. new LastVotes(view).Findings(), .. ManualFailovers.Of(view),
        ];
        return Installation.IsUnderWay(view) ? Installation.Explain(view, findings) : findings;
    }

    /// <summary>An open alert outlives a restart of the portal, so it bounds the start of a problem that no report dates.</summary>
    private static DateTimeOffset Since(Entry entry, ClusterView view) => entry.Known?.Since
        ?? view.Status.Alerts?.Open.Where(alert => ClusterProblem.KeyOf(alert.Kind, alert.Subject, alert.Item) == entry.Finding.Key)
            .Select(alert => (DateTimeOffset?)alert.OpenedAt).Append(entry.Finding.Since).Append(view.Status.At).Min()
        ?? entry.Finding.Since ?? view.Status.At;

    private static ClusterProblem Problem(Entry entry, DateTimeOffset since) => new()
    {
        Code = entry.Finding.Code,
        Severity = entry.Finding.Severity,
        SubjectKind = entry.Finding.Kind,
        Subject = entry.Finding.Subject,
        Item = entry.Finding.Item,
        KeyHasItem = entry.KeyHasItem ? true : null,
        Since = since,
        Message = Sentence.Text(entry.Finding.Message),
        Remedy = new(Sentence.Text(entry.Remedial.Remedy), entry.Remedial.Action),
        Causes = entry.Causes.ConvertAll(cause => cause.Key),
        Nodes = entry.Finding is { Kind: SubjectKind.Node, Subject: var node } ? [node] : entry.Finding.Nodes,
        Data = entry.Finding.Data.Where(d => d.Value is not null).ToDictionary(d => d.Name, d => d.Value!, StringComparer.Ordinal),
    };

    /// <summary>Depth first. Groups may wait for each other in a circle; the link that would close it is left out.</summary>
    private void Link(Entry entry)
    {
        if (entry.IsVisited)
            return;
        entry.IsVisited = true;
        foreach (var cause in entry.Finding.Suspects.SelectMany(key => _entries[key]).Distinct())
        {
            Link(cause);
            if (cause.Depth is not null)
                entry.Causes.Add(cause);
        }

        entry.Depth = entry.Causes.Max(cause => cause.Depth + 1) ?? 0;
        _linked.Add(entry);
    }

    private sealed class Entry(Finding finding)
    {
        public Finding Finding => finding;

        /// <value>The same problem in the previous status.</value>
        public ClusterProblem? Known { get; set; }

        public bool KeyHasItem { get; set; }

        public string Key => ClusterProblem.KeyOf(finding.Code, finding.Subject, KeyHasItem ? finding.Item : null);

        public List<Entry> Causes { get; } = [];

        /// <value>The finding whose remedy ends this one.</value>
        public Finding Remedial => finding.EndsWithCause && Causes is [var cause, ..] ? cause.Remedial : finding;

        public ProblemSeverity Urgency { get; set; } = finding.Severity;

        public bool IsVisited { get; set; }

        /// <value>The length of its longest chain of causes; null until they are linked.</value>
        public int? Depth { get; set; }
    }
}
