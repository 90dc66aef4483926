using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Formats.Pacemaker;

/// <summary>Adds up the location constraints to a score for each primitive and node.</summary>
internal sealed class Locations(Cib cib, ResourceTree tree, ClusterNodes nodes, Sensors sensors, bool symmetric)
{
    private readonly Dictionary<(Primitive Primitive, bool Promoted, string Node), int> _scores = [];

    /// <summary>With resource-discovery=exclusive, a resource runs only on the nodes that such locations match.</summary>
    private readonly Dictionary<Primitive, HashSet<string>> _exclusive = [];

    /// <summary>Whether crm_resource gives this id to the constraint of a move or ban.</summary>
    public static bool IsLeftover(string id) => id.Split('-', 3) is ["cli", "prefer" or "ban" or "standby", _];

    /// <summary>Whether it runs only where a location allows it.</summary>
    public bool IsOptIn(Primitive primitive) => !symmetric || _exclusive.ContainsKey(primitive);

    /// <returns>Null where it needs a location that allows the node, and has none.</returns>
    public int? Score(Primitive primitive, string node) => _exclusive.GetValueOrDefault(primitive)?.Contains(node) is false ? null :
        _scores.TryGetValue((primitive, false, node), out var score) ? score : symmetric ? 0 : null;

    public int PromotionScore(Primitive primitive, string node) => _scores.GetValueOrDefault((primitive, true, node));

    public void Read()
    {
        foreach (var location in cib.All("rsc_location"))
        {
            var named = Targets(location).ToList();
            var targets = named.FindAll(t => tree.Members(t.Id)!.Exists(m => m.Agent.Class is not "stonith"));
            if (named.Count == 0)
                location.Drop($"This constraint applies to no imported resource.");
            else if (targets.Count == 0)
                location.Ignore($"A node never fences itself, and any other node may use the device.");
            foreach (var (id, role) in targets.Where(_ => cib.Spend(location, 10 * nodes.Names.Count)))
                Apply(location.Take(), id, role);
        }
    }

    private IEnumerable<(string Id, string? Role)> Targets(CibElement location)
    {
        if (location["rsc-pattern"] is { } pattern)
        {
            var ids = tree.TopLevel.Keys.Select(e => e.Id).ToList();
            var matching = CibPatterns.Select(cib, location, pattern.StartsWith('!') ? pattern[1..] : pattern, ids);
            return (pattern.StartsWith('!') ? ids.Except(matching, StringComparer.Ordinal) : matching)
                .Select(id => (id, location.Role("role")));
        }

        return location["rsc"] is { } one ? tree.Expand(one, location).Select(id => (id, location.Role("role")))
            : ResourceSet.All(cib, tree, location).SelectMany(set => set.Ids.Select(id => (id, set.Qualifier ?? location.Role("role"))));
    }

    private void Apply(CibElement location, string id, string? role)
    {
        var members = tree.Members(id)!;
        var exclusive = location.OneOf("resource-discovery", "always", "exclusive") is "exclusive";
        var written = location["score"];
        if (location["node"] is not { } named)
            location.All("rule").ToList().ForEach(rule => Rule(rule, members, id, role, exclusive));
        else if (nodes.Find(named) is not { } node)
            location.Warn($"{named} is not a node of the cluster, and is skipped.");
        else if (CibValues.Score(written) is not { } score)
            location.Warn($"The value of {"score"} is not valid, so the default applies.");
        else
        {
            Add(location, members, id, role, node, score);
            if (exclusive)
                Confine(members, [node]);
        }

        if (location.Id.StartsWith("drbd-fence-by-handler", StringComparison.Ordinal))
            location.Warn(
                $"DRBD's fence handler added this constraint, and nothing removes it here. Remove the ban once the disks are in sync.");
    }

    private void Confine(List<Primitive> members, List<string> matched)
    {
        foreach (var member in members)
        {
            _exclusive.TryAdd(member, new(StringComparer.Ordinal));
            _exclusive[member].UnionWith(matched);
        }
    }

    private void Rule(CibElement written, List<Primitive> members, string id, string? role, bool exclusive)
    {
        var rule = cib.Target(written);
        role = rule.Role("role") ?? role;
        var healthy = nodes.Names.ConvertAll(node => ScoreOf(rule, members[0], node, changed: null));
        if (healthy.Exists(result => !result.Known))
        {
            written.Warn($"This rule depends on the date, or on an attribute that is set at run time. It is not applied to {id}.");
            SuggestConstraints(written, rule, members[0], id);
            return;
        }

        written.Translated($"The rule is evaluated once, at import.");
        foreach (var (node, result) in nodes.Names.Zip(healthy).Where(pair => pair.Second.Score is not null))
            Add(written, members, id, role, node, result.Score!.Value);
        if (exclusive)
            Confine(members, [.. nodes.Names.Where((_, i) => healthy[i].Score is not null)]);
        var unmatched = symmetric && !exclusive ? 0 : -CibValues.Infinity;
        foreach (var attribute in sensors.Attributes)
        {
            List<int> Scores(int answering) =>
                nodes.Names.ConvertAll(n =>
                    ScoreOf(rule, members[0], n, (attribute, answering)).Score ?? unmatched);
            var (none, one) = (Scores(0), Scores(1));
            var all = healthy.ConvertAll(result => result.Score ?? unmatched);
            if (none.Zip(all).Any(pair => pair.First < pair.Second))
                sensors.Use(attribute, written, members[0], eachCounts: !one.SequenceEqual(all), bans: none.Contains(-CibValues.Infinity));
            else if (!none.SequenceEqual(all))
                written.Warn($"This rule depends on the date, or on an attribute that is set at run time. It is not applied to {id}.");
        }
    }

    /// <summary>Such rules usually keep a VIP on a copy of a database. Without them it may run where there is none.</summary>
    private void SuggestConstraints(CibElement written, CibElement rule, Primitive steered, string id)
    {
        var read = rule.Descendants().Select(e => e.Peek("attribute")).Append(rule.Peek("score-attribute")).OfType<string>().ToList();
        if (steered.Clone is not null || !cib.Spend(rule, tree.Primitives.Count * read.Count))
            return;
        var source = tree.Primitives.Find(copy => copy.PrimaryRole is not null && read.Exists(name =>
            name.Contains(copy.Id, StringComparison.Ordinal) || name.Contains(copy.Agent.Type, StringComparison.Ordinal)
            || name == (copy.Parameters.Peek("reader_attribute") ?? "readable")));
        if (source is null)
            return;
        var clone = Common.ImportedNames.Plain(source.Element.Parent is { Tag: "group" } group ? group.Id : source.Id);
        written.Warn($"{id} may now run where {clone} does not. To keep it on a secondary, give it the constraints with {clone} "
            + $"and apart from {clone}-primary.");
    }

    /// <summary>
    /// What a rule gives a node whose sensors all report success, except the changed one. No score: the rule does not hold.
    /// </summary>
    private (bool Known, int? Score) ScoreOf(CibElement rule, Primitive primitive, string node, (string Attribute, int Answering)? changed)
    {
        var plain = nodes.Subject(node);
        var attributes = new Dictionary<string, string>(plain.Attributes!, StringComparer.Ordinal);
        if (!cib.Spend(rule, attributes.Count + sensors.Attributes.Count()))
            return (false, null);
        foreach (var name in sensors.Attributes)
            attributes[name] = sensors.Value(name, changed?.Attribute == name ? changed.Value.Answering : null);
        var subject = plain with
        {
            Attributes = attributes,
            IsKnown = name => plain.IsKnown(name) || sensors.Has(name),
            ValueOf = (source, name) => (source is "meta" ? primitive.Meta : primitive.Parameters)[name],
        };
        var holds = CibRules.Holds(cib, rule, subject);
        if (rule["score"] is { } score)
            return (holds is not null, holds is true ? CibValues.Score(score) ?? 0 : null);
        var source = rule["score-attribute"] ?? "";
        var value = attributes.TryGetValue(source, out var text) ? CibValues.Score(text) ?? 0 : -CibValues.Infinity;
        return (holds is not null && subject.IsKnown(source), holds is true ? value : null);
    }

    /// <summary>The score of a group counts once, for its first member. For the others it only allows the node.</summary>
    private void Add(CibElement source, List<Primitive> members, string id, string? role, string node, int score)
    {
        var promoted = CibValues.IsPromoted(role);
        foreach (var (i, member) in members.Index())
        {
            var own = i == 0 || score <= -CibValues.Infinity ? score : 0;
            _scores[(member, promoted, node)] = CibValues.Add(_scores.GetValueOrDefault((member, promoted, node)), own);
        }

        source.Applied(score <= -CibValues.Infinity
            ? promoted ? (Sentence)$"{id} is never promoted on {node}." : $"{id} never runs on {node}."
            : $"The score of {id} on {node} changes by {score}.");
        if ((source.Tag is "rule" ? source.Parent : source) is { } location && IsLeftover(location.Id))
            location.Warn($"{location.Id} is left over from a move or ban, and becomes permanent. Unless you want that, delete this "
                + $"constraint and import again, or remove the preference of {id} for {node} from the topology.");
    }
}
