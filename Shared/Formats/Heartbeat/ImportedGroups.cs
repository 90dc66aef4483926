using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Heartbeat;

/// <summary>Makes groups of the lines of haresources.</summary>
internal sealed class ImportedGroups(ImportedMembership heartbeat, IReadOnlyList<SourceFile> files)
{
    private readonly HashSet<string> _names = new(StringComparer.Ordinal);
    private readonly HashSet<string> _mail = new(StringComparer.Ordinal);
    private readonly HashSet<string> _identities = new(StringComparer.Ordinal);
    private readonly Dictionary<string, int> _repeats = new(StringComparer.Ordinal);
    private int _configs;

    public IReadOnlyCollection<string> Mail => _mail;

    /// <value>Preferred owners, in the order of the lines.</value>
    public List<string> Owners { get; } = [];

    public IReadOnlyList<Group> Build(IReadOnlyList<HaGroup> lines, bool onlyDirectors) => [.. lines.Select(l => Build(l, onlyDirectors))];

    private Group Build(HaGroup source, bool onlyDirectors)
    {
        var node = heartbeat.Nodes.Find(n => n.Name.Equals(source.Node.Text, StringComparison.OrdinalIgnoreCase))?.Name
            ?? source.Node.Text;
        if (heartbeat.Nodes.Count == 0)
            node = Owners.Find(o => o.Equals(node, StringComparison.OrdinalIgnoreCase)) ?? node;
        if (heartbeat.Nodes.Count > 0 && !heartbeat.Nodes.Exists(n => n.Name == node))
        {
            source.Line.Error(source.Node.Column,
                $"{node} is not a node in ha.cf ({string.Join(", ", heartbeat.Nodes.Select(n => n.Name))}).");
        }
        var resources = new List<Resource>();
        var name = Unique(GroupName(source));
        source.Line.Translated($"Group {name}, preferably on {node}; started from left to right.");
        foreach (var resource in source.Resources)
            Add(resources, resource, name);
        if (!Owners.Contains(node, StringComparer.Ordinal))
            Owners.Add(node);
        var others = onlyDirectors ? heartbeat.Nodes.Select(n => n.Name).Where(n => n != node)
            .Select((n, i) => new NodePreference(n, Math.Max(1, 50 - i))) : [];
        return new Group { Name = name, Resources = resources, Preferences = [new NodePreference(node, 100), .. others], PreferredOnly = onlyDirectors };
    }

    /// <summary>After the first address, which is what people call it by; else after the first script.</summary>
    private static string GroupName(HaGroup source)
    {
        var address = source.Resources.FirstOrDefault(r => HaIpAddress.IsAddress(r.Script));
        return address is { Arguments.Count: > 0 }
            ? "vip-" + ImportedNames.Plain(address.Arguments[0].Split('/')[0])
            : "group-" + ImportedNames.Plain(source.Resources[0].Script);
    }

    private void Add(List<Resource> resources, HaResource source, string group)
    {
        if (HaIpAddress.IsAddress(source.Script))
        {
            if (HaIpAddress.Read(source) is { } address)
                resources.Add(address with { Name = Unique("ip-" + ImportedNames.Plain(address.Address)) });
        }
        else if (source.Script == "LVSSyncDaemonSwap")
            Synchronise(resources, source, group);
        else if (Script(source) is { Kind: FormatKind.LvsScript } || source.Script is "lvs" or "ipvsadm" or "ldirectord" or "ipvs")
            Director(resources, source, group);
        else if (source.Script == "MailTo" && source.Arguments.Count > 0)
            _mail.UnionWith(ImportedMail.Recipients(source.Arguments[0], source.Line, source.Column));
        else if (source.Script == "SendArp")
            source.Line.Translated($"SendArp: every address announces itself with a burst of gratuitous ARP.");
        else if (HaScripts.Read(source, Script(source)) is { } resource)
            resources.Add(Repeatable(resource with { Name = Unique(resource.Name) }, source));
    }

    private SourceFile? Script(HaResource source) =>
        HaScripts.Find(source.Script, files.Where(f => f.Kind is FormatKind.Script or FormatKind.LvsScript));

    /// <summary>heartbeat let several lines name one script.</summary>
    private Resource Repeatable(Resource resource, HaResource source)
    {
        if (_identities.Add(resource.Identity) || resource is not LsbResource)
            return resource;
        source.Line.Warning(source.Column,
            $"{source.Script} is named more than once. When one group stops it, the other sees a failure and starts it again.");
        return resource with { Exclusive = false };
    }

    private void Director(List<Resource> resources, HaResource source, string group)
    {
        var config = source.Script == "ldirectord" && source.Arguments.Count > 0 ? source.Arguments[0] : null;
        var tables = files.Where(f =>
            f.Kind is FormatKind.Ldirectord or FormatKind.Ipvsadm or FormatKind.LvsScript or FormatKind.IpvsListing).ToList();
        var configs = tables.FindAll(f => f.Kind is FormatKind.Ldirectord);
        // A file that was pasted or renamed cannot be told by its name.
        if (config is not null && !configs.Exists(f => FormatKinds.LastPart(f.Name) == FormatKinds.LastPart(config))
            && configs.Count <= _configs++)
            source.Line.Warning(source.Column,
                $"ldirectord's file {config} is not among the files: its virtual services, checks and fallback are missing. "
                + $"Import it too.");
        else if (tables.Count == 0)
            source.Line.Warning(source.Column,
                $"The virtual services of {source.Script} are missing. Import its script, its rules or its ldirectord.cf too.");
        if (resources.OfType<DirectorResource>().Any())
            source.Line.Translated($"{source.Script}{(config is null ? "" : "::" + config)} is part of the same director.");
        else
        {
            resources.Add(NewDirector(group));
            source.Line.Translated(
                $"{source.Script}{(config is null ? "" : "::" + config)} becomes a director: "
                + $"the IPVS table of the group's virtual services, with their checks.");
        }
        foreach (var file in tables.Where(f => FormatKinds.LastPart(f.Name) == FormatKinds.LastPart(config ?? source.Script)))
            file.Group = group;
    }

    /// <summary><c>LVSSyncDaemonSwap::master[::interface]</c>.</summary>
    private void Synchronise(List<Resource> resources, HaResource source, string group)
    {
        var daemon = new SyncDaemon { Interface = source.Arguments.ElementAtOrDefault(1) ?? "eth0" };
        if (!resources.OfType<DirectorResource>().Any())
            resources.Add(NewDirector(group));
        var at = resources.FindIndex(r => r is DirectorResource);
        resources[at] = (DirectorResource)resources[at] with { SyncDaemon = daemon };
        source.Line.Translated($"Connections are synchronised over {daemon.Interface}: master where the group runs, backup elsewhere.");
    }

    private DirectorResource NewDirector(string group) =>
        new() { Name = Unique(group.StartsWith("vip-", StringComparison.Ordinal) ? "director-" + group[4..] : "director") };

    private string Unique(string name)
    {
        var unique = name;
        while (!_names.Add(unique))
            unique = $"{name}-{_repeats[name] = _repeats.GetValueOrDefault(name, 1) + 1}";
        return unique;
    }
}
