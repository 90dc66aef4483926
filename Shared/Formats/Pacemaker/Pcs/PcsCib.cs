namespace ClusterPortal.Shared.Formats.Pacemaker.Pcs;

/// <summary>The configuration that pcs builds up, and the edits that its commands share.</summary>
internal sealed class PcsCib(CibElement root)
{
    public const string Meta = "meta_attributes";
    public const string Parameters = "instance_attributes";

    /// <summary>Commands search what earlier ones have made, so their number is bounded.</summary>
    public const int MostStatements = 10_000;

    private readonly Dictionary<string, CibElement> _byId = new(StringComparer.Ordinal);

    public CibElement Root => root;

    /// <value>The command or line that is being read.</value>
    public Place At { get; set; }

    public static void Refuse(Place place) =>
        place.Error($"This form of pcs is not read. Correct it, or import the output of \"pcs cluster cib\" instead.");

    public void Refuse() => Refuse(At);

    public CibElement? Find(string id) => _byId.GetValueOrDefault(id);

    public CibElement? Need(string id)
    {
        if (Find(id) is null)
            At.Error($"No earlier pcs command creates {id.Split('=')[0]}. Import the commands in the order in which they run.");
        return Find(id);
    }

    public CibElement Add(CibElement parent, string tag) => parent.Add(new CibElement(tag, At));

    public CibElement Child(CibElement parent, string tag) => parent.All(tag).FirstOrDefault() ?? Add(parent, tag);

    public CibElement Declare(CibElement element, string id)
    {
        if (!_byId.TryAdd(id, element))
            At.Error($"{id} is declared twice.");
        return element.Set("id", id);
    }

    /// <summary>Sets name-value pairs. An empty value removes one.</summary>
    public void Assign(CibElement owner, string tag, IEnumerable<string> words)
    {
        foreach (var (name, value) in Pairs(words))
        {
            var set = Child(owner, tag);
            set.All("nvpair").FirstOrDefault(p => p.Name == name)?.Remove();
            if (set.Children.Count > 1_000)
                Refuse();
            else if (value.Length > 0)
                Add(set, "nvpair").Set("name", name).Set("value", value);
        }
    }

    public CibElement Attributes(CibElement element, IEnumerable<string> words)
    {
        foreach (var (name, value) in Pairs(words))
        {
            if (name is "OCF_CHECK_LEVEL")
                Assign(element, Parameters, [$"{name}={value}"]);
            else
                element.Set(name, value, At);
        }

        return element;
    }

    /// <summary>Also removes what it contains, the constraints on it, and a parent that is left empty.</summary>
    public void Delete(CibElement element)
    {
        var parent = element.Parent;
        element.Remove();
        var ids = element.Descendants().Prepend(element).Where(e => Find(e.Id) == e).Select(e => e.Id).ToHashSet(StringComparer.Ordinal);
        foreach (var id in ids)
            _byId.Remove(id);
        element.Place.Applied($"{At.Line} deletes it.");
        if (IsResource(element))
        {
            References(ids).Select(r => r.Owner).Distinct().ToList().ForEach(Delete);
            foreach (var level in root.All("fencing-level").ToList())
            {
                if (level.Set("devices", string.Join(',', level["devices"]!.Split(',').Where(d => !ids.Contains(d))))["devices"] is "")
                    level.Remove();
            }
        }

        Prune(parent);
    }

    public void Prune(CibElement? parent)
    {
        if (parent is { Parent: not null, Tag: not "primitive" } && parent.Children.All(c => c.Tag is Meta or Parameters))
            Delete(parent);
    }

    public static bool IsResource(CibElement element) => element.Tag is "primitive" or "group" or "clone" or "master";

    /// <summary>The attributes of constraints that name one of the resources.</summary>
    public List<(CibElement Owner, string Name)> References(HashSet<string> ids) =>
    [
        .. root.Children.Where(e => e.Tag is "rsc_location" or "rsc_order" or "rsc_colocation")
            .SelectMany(e => e.Descendants().Prepend(e)).SelectMany(e => e.AttributeNames
                .Where(n => (n is "rsc" or "with-rsc" or "first" or "then" || e.Tag is "resource_ref") && ids.Contains(e.Peek(n)!))
                .Select(n => (e, n))),
    ];

    private IEnumerable<(string Name, string Value)> Pairs(IEnumerable<string> words)
    {
        foreach (var word in words)
        {
            if (word.Split('=', 2) is [{ Length: > 0 } name, var value])
                yield return (name, value);
            else
                Refuse();
        }
    }
}
