using System.Globalization;
using System.Net;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Pacemaker;

/// <summary>The nodes of the CIB, joined with those of corosync.conf, and their attributes.</summary>
internal sealed class ClusterNodes(ImportContext context, ImportedMembership members, AgentState state)
{
    private readonly Dictionary<string, Dictionary<string, string>> _attributes = new(StringComparer.Ordinal);
    private readonly HashSet<string> _known = new(StringComparer.Ordinal) { "#uname", "#id", "#kind", "#cluster-name", "#site-name" };
    private readonly HashSet<string> _used = new(StringComparer.Ordinal);
    private readonly List<(string Name, CibSettings Of)> _labels = [];
    private readonly Dictionary<string, SortedDictionary<int, string>> _rings = new(StringComparer.Ordinal);

    public List<string> Names { get; } = [];

    public IReadOnlyDictionary<int, string> RingsOf(string node) => _rings.GetValueOrDefault(node) ?? [];

    public RuleSubject Subject(string node) => new() { Attributes = _attributes[node], IsKnown = UseLabel };

    /// <summary>Whether the attribute is constant. If so, its value now has an effect on the topology.</summary>
    public bool UseLabel(string name)
    {
        _used.Add(name is "#site-name" ? "site-name" : name);
        return _known.Contains(name);
    }

    /// <summary>After all rules. A topology has no attributes, so a label counts only through the rules that have read it.</summary>
    public void AccountForLabels()
    {
        foreach (var (name, settings) in _labels)
        {
            // Any unit or cron job can call crm_attribute, so the agents in use do not show that a label is constant.
            if (_used.Contains(name))
                settings.Pair(name)!.Warn($"Rules take {name} as constant. If an agent or a script changes it, use a condition instead.");
            else if (state.MayRead(name))
                settings.Pair(name)!.Warn(
                    $"{name} is not imported. If an agent needs it, copy it with \"clusterportal-agent attribute\".");
            else
                settings.Ignore(name, $"No rule reads the attribute {name}.");
        }
    }

    public string? Attribute(string node, string name) => _attributes[node].GetValueOrDefault(name);

    /// <summary>Pacemaker compares node names without regard to case.</summary>
    public string? Find(string? name) =>
        Names.Find(n => n == name) ?? Names.Find(n => string.Equals(n, name, StringComparison.OrdinalIgnoreCase));

    /// <summary>Also where one side has the domain and the other has not.</summary>
    public string? FindHost(string host) => Find(host) ?? (Addresses.Parse(host) is null && Names.FindAll(
        n => string.Equals(n.Split('.')[0], host.Split('.')[0], StringComparison.OrdinalIgnoreCase)) is [var only] ? only : null);

    public void Read(Cib cib, ClusterOptions options, CorosyncFile corosync, List<ImportNote> notes)
    {
        foreach (var node in members.Nodes.ToList())
            Add(node.Name, node.Line);
        foreach (var element in cib.All("node"))
            Declare(cib, element);
        if (Names.Count <= TopologyRules.MaxNodes && corosync.Nodes.Count <= TopologyRules.MaxNodes)
            Join(corosync);
        else
            corosync.Nodes.ForEach(node => Add(node.Name ?? node.Host!, node.Place.Line));
        if (Names.Count == 0 && cib.All("primitive").FirstOrDefault() is { } first)
            Guess(cib, first.Place.Line, notes);
        foreach (var name in Names)
        {
            var site = Attribute(name, "site-name") ?? options.Name;
            (_attributes[name]["#cluster-name"], _attributes[name]["#site-name"]) = (options.Name, site);
            Change(name, node => node with { Maintenance = node.Maintenance || options.Maintenance });
        }
    }

    /// <summary>A remote or guest node. It runs an agent like any other, without a vote.</summary>
    public void AddRemote(string name, string? host, string kind, CibElement declaration)
    {
        name = Add(name, declaration.Place.Line);
        _attributes[name]["#kind"] = kind;
        Change(name, node => node with { Votes = 0 });
        if (host is not null)
            _rings[name] = new SortedDictionary<int, string> { [0] = host };
        declaration.Warn($"{name} becomes a node without a vote. Replace pacemaker-remote on it with the agent.");
    }

    public void Change(string name, Func<ImportedNode, ImportedNode> change)
    {
        var at = Names.IndexOf(name);
        members.Nodes[at] = change(members.Nodes[at]);
    }

    private string Add(string name, SourceLine line)
    {
        if (Names.Count > TopologyRules.MaxNodes)
            return Names[^1]; // already one too many, which the topology's rules report
        if (Find(name) is { } known)
            return known;
        if (members.Nodes.Count == Names.Count)
            members.Nodes.Add(new ImportedNode(name, line));
        Names.Add(name);
        _attributes[name] = new Dictionary<string, string>(StringComparer.Ordinal) { ["#uname"] = name, ["#kind"] = "cluster" };
        return name;
    }

    private void Declare(Cib cib, CibElement element)
    {
        if (element["type"] is "ping")
        {
            element.Drop($"A ping node is not imported. Add its address to a ping group.");
            return;
        }

        var name = Add(element["uname"] ?? element.Id, element.Place.Line);
        var settings = cib.Settings(element, "instance_attributes", Subject(name));
        foreach (var attribute in settings.Names)
        {
            _attributes[name][attribute] = settings.Peek(attribute)!;
            if (attribute is "standby" or "maintenance")
                continue;
            if (state.Contains(attribute))
                settings.Pair(attribute)!.Warn(AgentState.Lost(attribute));
            else
            {
                _known.Add(attribute);
                _labels.Add((attribute, settings));
            }
        }

        if (element["id"] is { } id)
            _attributes[name]["#id"] = id;
        var (standby, maintenance) = (settings.Flag("standby") is true, settings.Flag("maintenance") is true);
        Change(name, node => node with { Standby = standby, Maintenance = maintenance, Votes = element["type"] is "remote" ? 0 : 1 });
        element.Applied($"Node {name}. The name must be what uname -n prints there.");
    }

    private void Join(CorosyncFile corosync)
    {
        var declared = Names.FindAll(n => members.Nodes[Names.IndexOf(n)].Votes > 0);
        var left = new List<CorosyncNode>();
        foreach (var node in corosync.Nodes)
        {
            if (Match(node) is { } name && !_rings.ContainsKey(name))
                Attach(name, node);
            else
                left.Add(node);
        }

        var open = declared.FindAll(n => !_rings.ContainsKey(n));
        // Nodes that only their addresses describe are some of the CIB's nodes, in an order that nothing tells.
        var nameless = left.FindAll(n => n.Name is null);
        foreach (var (node, name) in nameless.Zip(open))
        {
            Attach(name, node);
            if (open.Count > 1 || nameless.Count > 1)
                node.Place.Warn($"{node.Host} is taken to be {name}, by the order in the files. Check it, or import /etc/hosts too.");
        }

        foreach (var node in left.Except(nameless.Take(open.Count)))
        {
            var known = node.Name ?? (Addresses.Parse(node.Host!) is null ? node.Host : context.NameOf(node.Host!));
            var name = Add(known ?? "node-" + ImportedNames.Plain(node.Host!.Replace('.', '-')), node.Place.Line);
            Attach(name, node);
            Change(name, added => added with { NameIsGuessed = known is null });
        }

        foreach (var name in open.Where(n => !_rings.ContainsKey(n)))
        {
            if (corosync.Nodes.Count > 0)
                Stale(name);
            else if (corosync.Networks.GetValueOrDefault(0) is { } network && AddressInId(name, a => SameStart(a, network)) is { } address)
                _rings[name] = new SortedDictionary<int, string> { [0] = address };
        }
    }

    /// <summary>Pacemaker remembers nodes that have left corosync. They had no vote.</summary>
    private void Stale(string name)
    {
        Change(name, node => node with { Votes = 0 });
        members.Nodes[Names.IndexOf(name)].Line.Warning(1,
            $"{name} is not in corosync.conf, so it gets no vote. Remove it if it is gone.");
    }

    private string? Match(CorosyncNode node) =>
        (node.Name is null ? null : Find(node.Name))
        ?? Names.Find(n => node.Id is not null && Attribute(n, "#id") == node.Id)
        ?? (node.Name is null ? null : FindHost(node.Name))
        ?? node.Rings.Values.Select(host => FindHost(host) ?? Names.Find(n => context.AddressOf(n) == host)
            ?? Names.Find(n => AddressInId(n, address => address == host) is not null)).FirstOrDefault(n => n is not null);

    private void Attach(string name, CorosyncNode node)
    {
        _rings[name] = node.Rings;
        if (node.Id is not null)
            _attributes[name].TryAdd("#id", node.Id);
        Change(name, known => known with { Votes = node.Votes });
        node.Place.Applied($"Node {name}{(node.Votes == 1 ? null : (Sentence)$" with {node.Votes} votes")}.");
    }

    /// <summary>Without a nodeid, corosync 2 uses the IPv4 address as the id, and may clear its highest bit.</summary>
    private string? AddressInId(string name, Func<string, bool> fits) =>
        uint.TryParse(Attribute(name, "#id"), NumberStyles.None, CultureInfo.InvariantCulture, out var id) && id > ushort.MaxValue
            ? new[] { id, id | 0x8000_0000 }
                .Select(n => new IPAddress([(byte)(n >> 24), (byte)(n >> 16), (byte)(n >> 8), (byte)n]).ToString())
                .FirstOrDefault(fits)
            : null;

    private static bool SameStart(string address, string network) =>
        address.Split('.').Take(2).SequenceEqual(network.Split('.').Take(2), StringComparer.Ordinal);

    /// <summary>Commands as they are typed declare no nodes, because Pacemaker learns them from corosync.</summary>
    private void Guess(Cib cib, SourceLine line, List<ImportNote> notes)
    {
        var mentioned = cib.All("rsc_location").Select(l => l.Peek("node")).Concat(DrbdFile.Hosts(context))
            .Concat(cib.All("expression").Where(e => e.Peek("attribute") is "#uname").Select(e => e.Peek("value")))
            .Concat(cib.All("nvpair").Where(p => p.Name is "pcmk_host_list" or "pcmk_host_map" or "node_list")
                .SelectMany(p => FenceHosts.Entries(p.Value, p.Name is "pcmk_host_map").Select(e => e.Node)))
            .OfType<string>().Distinct(StringComparer.OrdinalIgnoreCase).Take(TopologyRules.MaxNodes).ToList();
        var guessed = Enumerable.Range(1, 3).Select(i => $"node{i}").Except(mentioned, StringComparer.OrdinalIgnoreCase)
            .Take(2 - mentioned.Count).ToList();
        var suggested = string.Join(' ', mentioned.Concat(guessed));
        var answer = context.Ask("nodes", ImportQuestionKind.Text, $"What are the host names of the nodes?", required: false, suggested);
        foreach (var name in (answer ?? suggested).Split([' ', ','], StringSplitOptions.RemoveEmptyEntries))
            Add(name, line);
        if (answer is null)
        {
            notes.Add(ImportNote.Of("nodes-guessed",
                $"The files declare no nodes, so these are assumed: {suggested}. Import corosync.conf too, or give the answer nodes.")
                with
            { Differs = true });
        }
    }
}
