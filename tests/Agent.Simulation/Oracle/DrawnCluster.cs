using System.Xml.Linq;

namespace ClusterPortal.Agent.Simulation.Oracle;

/// <summary>A Pacemaker configuration drawn from a seed, written both as a CIB and in crm's syntax.</summary>
internal sealed class DrawnCluster
{
    private readonly Prng _random;
    private readonly XElement _resources = new("resources");
    private readonly XElement _constraints = new("constraints");
    private readonly List<string> _text = [];
    private readonly List<string> _tops = [];
    private readonly List<string> _promotable = [];
    private readonly Dictionary<string, string> _tiedTo = new(StringComparer.Ordinal);
    private readonly bool _symmetric;
    private int _ids;

    public DrawnCluster(ulong seed)
    {
        _random = new Prng(seed);
        Nodes = [.. Enumerable.Range(1, 2 + _random.Below(3)).Select(i => $"n{i}")];
        Standby = _random.Pick(Nodes);
        _symmetric = !_random.OneIn(8);
        var stickiness = _random.Pick(["0", "0", "15", "333", "INFINITY"]);
        for (var left = 2 + _random.Below(4); left > 0; left--)
            Resource();
        _tops.ForEach(Locations);
        for (var left = _random.Below(4); left > 0; left--)
            Relation();
        var options = $"stonith-enabled=false symmetric-cluster={(_symmetric ? "true" : "false")}";
        _text.AddRange([$"property {options}", $"rsc_defaults resource-stickiness={stickiness}"]);
        _text.InsertRange(0, Nodes.Select((n, i) => $"node {i + 1}: {n} attributes rack={i % 2}"));
        // The agent of a promotable clone would set these scores. They are equal, so the constraints decide.
        var promotion = string.Concat(_promotable.Select(c => $" master-{Members(c)[0]}=1"));
        Cib = new XElement("cib", Attributes("validate-with=none epoch=1 num_updates=0 admin_epoch=0 have-quorum=1"),
            new XElement("configuration",
                new XElement("crm_config", Pairs("cluster_property_set", options)),
                new XElement("nodes", Nodes.Select((n, i) =>
                    new XElement("node", Attributes($"id={i + 1} uname={n}"), Pairs("instance_attributes", $"rack={i % 2}{promotion}")))),
                _resources, _constraints,
                new XElement("rsc_defaults", Pairs("meta_attributes", $"resource-stickiness={stickiness}"))),
            new XElement("status"));
    }

    public IReadOnlyList<string> Nodes { get; }

    /// <value>The node that goes to standby and returns.</value>
    public string Standby { get; }

    public XElement Cib { get; }

    public string Crm => string.Join('\n', _text) + "\n";

    /// <summary>The same for all ids that groups, clones and constraints tie together; null for a word that is no id.</summary>
    public string? Family(string id) => !_tiedTo.TryGetValue(id, out var next) ? null : next == id ? id : Family(next);

    private static IEnumerable<XAttribute> Attributes(string pairs) =>
        pairs.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(p => p.Split('=')).Select(p => new XAttribute(p[0], p[1]));

    private string Id(string prefix)
    {
        var id = $"{prefix}{++_ids}";
        return _tiedTo[id] = id;
    }

    private void Tie(string id, IEnumerable<string> others)
    {
        foreach (var other in others)
            _tiedTo[Family(other)!] = Family(id)!;
    }

    private XElement Pairs(string tag, string pairs) => new(tag, new XAttribute("id", Id("s")),
        Attributes(pairs).Select(a => new XElement("nvpair", Attributes($"id={Id("v")} name={a.Name} value={a.Value}"))));

    private List<string> Members(string top) =>
        [.. _resources.Elements().First(e => (string?)e.Attribute("id") == top).DescendantsAndSelf("primitive")
            .Select(p => (string)p.Attribute("id")!)];

    private XElement Primitive()
    {
        var (id, meta) = (Id("r"), _random.OneIn(25) ? "target-role=Stopped" : _random.OneIn(12) ? "resource-stickiness=77" : "");
        _text.Add($"primitive {id} Dummy{(meta.Length > 0 ? " meta " : "")}{meta}");
        return new XElement("primitive", Attributes($"id={id} class=ocf provider=heartbeat type=Dummy"), Pairs("meta_attributes", meta));
    }

    private XElement Holder(string tag, string meta, List<XElement> members)
    {
        var (id, ids) = (Id(tag[..1]), members.ConvertAll(m => (string)m.Attribute("id")!));
        Tie(id, ids);
        _text.Add($"{tag} {id} {string.Join(' ', ids)}{(meta.Length > 0 ? " meta " : "")}{meta}");
        return new XElement(tag, new XAttribute("id", id), members, Pairs("meta_attributes", meta));
    }

    private void Resource()
    {
        XElement Group() => Holder("group", "", [.. Enumerable.Range(0, 2 + _random.Below(2)).Select(_ => Primitive())]);
        var kind = _random.Below(12);
        var top = kind switch
        {
            < 6 => Primitive(),
            < 9 => Group(),
            < 11 => Holder("clone", _random.OneIn(8) ? "clone-max=2" : "interleave=true", [_random.OneIn(3) ? Group() : Primitive()]),
            _ => Holder("clone", "promotable=true", [Primitive()]),
        };
        _resources.Add(top);
        _tops.Add((string)top.Attribute("id")!);
        if (kind == 11)
            _promotable.Add(_tops[^1]);
    }

    private static bool IsClone(string id) => id[0] == 'c';

    /// <summary>Now and then a constraint names one member of a group.</summary>
    private string Named(string top) => top[0] == 'g' && _random.OneIn(5) ? _random.Pick(Members(top)) : top;

    private void Locations(string top)
    {
        // Most resources rank all nodes, so that few placements are ties.
        var role = _promotable.Contains(top, StringComparer.Ordinal) ? "role=Promoted" : "";
        foreach (var node in Nodes.Where(_ => !_random.OneIn(12)))
        {
            if (!IsClone(top) || role.Length > 0)
                Location(top, node, $"{2 * (1 + _random.Below(400))}", role);
            if (IsClone(top) && !_symmetric)
                Location(top, node, "0", "");
        }

        if (_random.OneIn(4))
            Location(Named(top), _random.Pick(Nodes),
                _random.Pick(["-INFINITY", "-INFINITY", "-INFINITY", "INFINITY", "-150", "500"]), "");
        if (!_random.OneIn(6))
            return;
        var (id, score) = (Id("l"), _random.Pick(["-INFINITY", "260", "1000"]));
        var (attribute, operation, value) = _random.OneIn(2) ? ("#uname", _random.Pick(["eq", "ne"]), _random.Pick(Nodes))
            : ("rack", _random.Pick(["eq", "gt", "lte"]), "0");
        Tie(top, [id]);
        _text.Add($"location {id} {top} rule {score}: {attribute} {operation} {value}");
        _constraints.Add(new XElement("rsc_location", Attributes($"id={id} rsc={top}"),
            new XElement("rule", Attributes($"id={Id("u")} score={score}"),
            new XElement("expression", Attributes($"id={Id("e")} attribute={attribute} operation={operation} value={value}")))));
    }

    private void Location(string resource, string node, string score, string role)
    {
        var id = Id("l");
        Tie(resource, [id]);
        _text.Add($"location {id} {resource} {role} {score}: {node}");
        _constraints.Add(new XElement("rsc_location", Attributes($"id={id} rsc={resource} node={node} score={score} {role}")));
    }

    private void Relation()
    {
        var shuffled = _tops.OrderBy(_ => _random.Next()).ToList();
        var (a, b, promoted) = (Named(shuffled[0]), Named(shuffled[1]), _promotable.Contains(shuffled[1], StringComparer.Ordinal));
        var kind = _random.Below(10);
        if (kind >= 8 && shuffled.FindAll(top => !IsClone(top)) is { Count: >= 3 } plain)
        {
            Set(kind == 8, plain[..3]);
            return;
        }

        if (kind < 5)
        {
            var score =
                _random.Pick(["INFINITY", "INFINITY", "INFINITY", "INFINITY", "INFINITY", "-INFINITY", "-INFINITY", "200", "-200"]);
            Add("rsc_colocation", $"score={score} rsc={a} with-rsc={b}{(promoted ? " with-rsc-role=Promoted" : "")}",
                $"{score}: {a} {b}{(promoted ? ":Promoted" : "")}", [a, b]);
        }

        if (kind < 2)
            return;
        var order = _random.OneIn(5) ? "Optional" : "Mandatory";
        var (first, then, action) = !promoted && _random.OneIn(6) ? (a, b, _random.Pick(["stop", "start"]))
            : (b, a, promoted ? "promote" : "start");
        var next = action is "stop" ? "stop" : "start";
        Add("rsc_order", $"kind={order} first={first} first-action={action} then={then} then-action={next}",
            $"{order}: {first}:{action} {then}:{next}", [a, b]);
    }

    private void Set(bool order, List<string> ids)
    {
        XElement Of(string options, params string[] members) => new("resource_set", Attributes($"id={Id("t")} {options}"),
            members.Select(m => new XElement("resource_ref", new XAttribute("id", m))));
        var (text, sets) = _random.Below(3) switch
        {
            0 => (string.Join(' ', ids), new[] { Of("", [.. ids]) }),
            1 => ($"( {ids[0]} {ids[1]} ) {ids[2]}", [Of("sequential=false", ids[0], ids[1]), Of("", ids[2])]),
            _ => ($"{ids[0]} ( {ids[1]} {ids[2]} )", [Of("", ids[0]), Of("sequential=false", ids[1], ids[2])]),
        };
        var label = order ? "Mandatory" : _random.OneIn(4) ? "-INFINITY" : "INFINITY";
        Add(order ? "rsc_order" : "rsc_colocation", $"{(order ? "kind" : "score")}={label}", $"{label}: {text}", ids).Add(sets);
    }

    private XElement Add(string tag, string attributes, string text, List<string> resources)
    {
        var id = Id("k");
        Tie(id, resources);
        _text.Add($"{tag["rsc_".Length..]} {id} {text}");
        var element = new XElement(tag, Attributes($"id={id} {attributes}"));
        _constraints.Add(element);
        return element;
    }
}
