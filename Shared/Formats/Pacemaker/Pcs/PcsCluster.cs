using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Pacemaker.Pcs;

/// <summary>The pcs commands for nodes, corosync, properties and fencing levels.</summary>
internal sealed class PcsCluster(PcsCib cib, ImportContext context, CorosyncFile corosync)
{
    private readonly bool _hasFile = context.One(FormatKind.Corosync) is not null;

    /// <value>A listing has named Pacemaker's nodes. Under cman, or without a nodelist, it names none for corosync.</value>
    public bool HasAllNodes { get; set; }

    public void Run(PcsCommand command)
    {
        switch (command.Words)
        {
            case ["cluster", "setup", .. var rest]:
                Setup(command, rest.Skip(command.Flag("--name") is null ? 1 : 0));
                break;
            case ["cluster", "node", "add", .. var rest] when corosync.Nodes.Count > 0:
                AddNodes(rest);
                break;
            case ["cluster", "destroy"] when cib.Root.Children.Count + corosync.Nodes.Count == 0:
                break;
            case ["property", "set" or "unset", .. var rest]:
                cib.Assign(cib.Root, "cluster_property_set", command.Words[1] is "set" ? rest : rest.Select(name => name + "="));
                break;
            case ["node", "attribute", var node, .. var pairs]:
                Assign(node, pairs);
                break;
            case ["node" or "cluster", ("standby" or "unstandby" or "maintenance" or "unmaintenance") and var verb, _, ..]:
                Array.ForEach(command.Words[2..], name => Assign(name, [verb[0] == 'u' ? verb[2..] + "=" : verb + "=on"]));
                break;
            case ["stonith", "level", "add", var index, var target, _, ..]:
                Level(index, target, command.Words[5..].Where(w => !PcsCommand.IsPair(w)));
                break;
            case ["quorum", "update", .. var pairs]:
                Array.ForEach(pairs, pair => Option("quorum", pair));
                break;
            case ["quorum", "device", "add", ..]:
                Option("quorum", "device");
                break;
            case ["alert", ..] or [_, "utilization" or "sbd", ..]:
                cib.At.Warn($"{string.Join(' ', command.Words.Take(2))} is not imported, so it no longer has any effect.");
                break;
            default:
                cib.Refuse();
                break;
        }
    }

    /// <summary>The nodes that commands happen to name may not be all of them.</summary>
    public void Close()
    {
        if (_hasFile || HasAllNodes || corosync.Nodes.Count > 0 || !cib.Root.All("node").Any())
            return;
        var names = context.Ask("nodes", ImportQuestionKind.Text, $"What are the host names of the nodes?", required: true);
        AddNodes(names?.Split([' ', ','], StringSplitOptions.RemoveEmptyEntries) ?? []);
    }

    public void Assign(string name, IEnumerable<string> pairs) => cib.Assign(
        cib.Root.All("node").FirstOrDefault(n => n["uname"] == name) ?? cib.Add(cib.Root, "node").Set("uname", name),
        PcsCib.Parameters, pairs);

    public void Level(string index, string target, IEnumerable<string> devices) => cib.Attributes(
        cib.Add(cib.Root, "fencing-level").Set("index", index).Set("devices", string.Join(',', devices)), target.Split('%', 2) switch
        {
            ["regexp", var pattern] => ["target-pattern=" + pattern],
            ["attrib", var pair] => ["target-attribute=" + pair.Split('=')[0], "target-value=" + pair.Split('=', 2)[^1]],
            var node => ["target=" + node[^1]],
        });

    /// <summary><c>n1 addr=a addr=b</c>, or <c>n1,b</c> before pcs 0.10.</summary>
    public void AddNodes(IEnumerable<string> words)
    {
        var parts = PcsCommand.Parts(words, w => !w.StartsWith("addr=", StringComparison.Ordinal));
        if (parts[0].Words.Count > 0 || parts.Exists(p => PcsCommand.IsPair(p.Keyword)) || corosync.Nodes.Count > TopologyRules.MaxNodes)
        {
            cib.Refuse();
            return;
        }

        foreach (var (name, addresses) in parts.Skip(1).Where(_ => !_hasFile))
        {
            var hosts = name.Split(',');
            var node = new CorosyncNode(cib.At) { Name = Addresses.Parse(hosts[0]) is null ? hosts[0] : null };
            foreach (var (ring, host) in (addresses.Count > 0 ? addresses.Select(a => a["addr=".Length..]) : hosts).Index())
                node.Rings[ring] = host;
            if (!corosync.Nodes.Exists(known => (known.Name ?? known.Host) == hosts[0]))
                corosync.Nodes.Add(node);
        }
    }

    public void Option(string section, string pair)
    {
        if (!_hasFile)
            corosync.Take(section, new Statement(cib.At.Line, [.. pair.Split('=', 2).Select(word => new Token(word, 1))]));
    }

    private void Setup(PcsCommand command, IEnumerable<string> words)
    {
        var parts = PcsCommand.Parts(words, w => w is "transport" or "link" or "compression" or "crypto" or "totem" or "quorum");
        AddNodes(parts[0].Words);
        foreach (var (section, pairs) in parts.Where(p => p.Keyword is "totem" or "quorum"))
            pairs.ForEach(pair => Option(section, pair));
        foreach (var name in (string[])["token", "transport", "wait_for_all", "auto_tie_breaker", "last_man_standing"])
        {
            if (command.Flag("--" + name) is { } value)
                Option(name is "token" or "transport" ? "totem" : "quorum", $"{name}={value}");
        }
    }
}
