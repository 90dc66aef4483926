using System.Globalization;
using System.Security;
using ClusterPortal.Agent.Core.Databases;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Placement;
using ClusterPortal.Agent.Core.Promotion;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Resources.Attributes;

/// <summary>Stands in for crm_node, crm_resource and crm_mon. They know only coordinated clones.</summary>
internal sealed class StatusTools(AttributeClient client, ClusterTopology? topology, OcfResource own, CancellationToken cancellation)
{
    private IEnumerable<OcfResource> Clones => (topology?.Groups ?? []).SelectMany(group => group.Resources).OfType<OcfResource>()
        .Where(clone => clone.Coordinated == true && clone.Name != own.Name).Prepend(own);

    /// <summary>The nodes that may run a copy, in the order of the topology.</summary>
    public static List<string> NodesOf(ClusterTopology? topology, string clone) =>
        topology?.Groups.FirstOrDefault(group => group.Resources.Any(resource => resource.Name == clone)) is { } clones
            ? [.. topology.Nodes.Select(node => node.Name).Where(node => Planner.IsCandidate(topology, clones, node))]
            : [];

    /// <summary>The clone's meta attributes, as Pacemaker names them.</summary>
    public static Dictionary<string, string> MetaOf(ClusterTopology? topology, OcfResource clone)
    {
        var copies = Math.Max(1, NodesOf(topology, clone.Name).Count).ToString(CultureInfo.InvariantCulture);
        var primaries = (topology?.Groups ?? []).SelectMany(group => group.Resources)
            .Any(resource => resource is PrimaryResource { OnEveryMember: true } role && role.Of == clone.Name) ? copies : "1";
        return new(StringComparer.Ordinal)
        {
            ["promotable"] = "true",
            ["notify"] = clone.NotifyTimeoutMs == 0 ? "false" : "true",
            ["globally-unique"] = "false",
            ["clone-max"] = copies,
            ["clone-node-max"] = "1",
            ["promoted-max"] = primaries,
            ["promoted-node-max"] = "1",
            ["master-max"] = primaries,
            ["master-node-max"] = "1",
        };
    }

    public ToolAnswer CrmNode(IEnumerable<string> arguments)
    {
        var given = new ToolArguments(arguments, "-n --name", "-p --partition", "-q --quorum");
        return given.Unknown is { } unknown ? ToolAnswer.Unsupported("crm_node " + unknown)
            : given.Has("-n") ? ToolAnswer.Line(client.Node)
            : given.Has("-p") ? ToolAnswer.Line(string.Concat(Partition(client.Read(cancellation)).Select(node => node + " ")))
            : given.Has("-q") ? ToolAnswer.Line(client.IsOnline ? "1" : "0")
            : ToolAnswer.Unsupported("crm_node");
    }

    public ToolAnswer CrmResource(IEnumerable<string> arguments)
    {
        var given = new ToolArguments(arguments, "-r --resource =", "-g --get-parameter =", "-m --meta", "-Q --quiet", "-B --ban",
            "-N --node =");
        if (given.Unknown is null && given.Has("-B"))
            return Ban(given["-r"], given["-N"]);
        if (given.Unknown is not null || given["-g"] is not { } name)
            return ToolAnswer.Unsupported($"crm_resource {given.Unknown ?? "without --get-parameter"}");
        if (given["-r"] != own.Name)
            return ToolAnswer.Unsupported("crm_resource for another resource");
        return (given.Has("-m") ? MetaOf(topology, own) : own.Parameters).GetValueOrDefault(name) is { } value
            ? ToolAnswer.Line(value)
            : new(0, Error: $"{own.Name} has no parameter {name}.");
    }

    /// <summary>OCF agents search it line by line, so the order of the XML attributes is Pacemaker's.</summary>
    public ToolAnswer CrmMon(IEnumerable<string> arguments)
    {
        var given = new ToolArguments(arguments, "-1 --one-shot", "-X --as-xml", "--output-as =", "-r --inactive");
        if (given.Unknown is not null || !(given.Has("-X") || given["--output-as"] == "xml"))
            return ToolAnswer.Unsupported($"crm_mon {given.Unknown ?? "without --output-as=xml"}");
        var (table, root) = (client.Read(cancellation), given.Has("-X") ? "crm_mon" : "pacemaker-result");
        if (table is null && client.IsOnline)
            return ToolAnswer.NoQuorum;
        var online = Partition(table);
        // Nothing here shows that an absent node has been fenced, so it is unclean.
        var nodes = from node in topology?.Nodes ?? []
                    let isOnline = online.Contains(node.Name, StringComparer.Ordinal)
                    select Element("node", ("name", node.Name), ("id", node.Name), ("online", Word(isOnline)),
                        ("unclean", Word(!isOnline)), ("type", "member")) + "/>";
        var copies = Clones.SelectMany(clone => (IEnumerable<string>)
        [
            Element("clone", ("id", clone.Name + "-clone"), ("multi_state", "true")) + ">",
            .. online.SelectMany(node => Copy(clone, node, CopyState.In(table ?? AttributeTable.Empty, clone.Name, node))), "</clone>",
        ]);
        return ToolAnswer.Line(
            string.Join('\n', [$"<{root}>", "<nodes>", .. nodes, "</nodes>", "<resources>", .. copies, "</resources>", $"</{root}>"]));
    }

    /// <summary>The pgsql agent bans its own copy if that is ahead of the next primary.</summary>
    private ToolAnswer Ban(string? resource, string? node) =>
        resource != own.Name || !client.Node.Equals(node, StringComparison.OrdinalIgnoreCase)
            ? ToolAnswer.Unsupported("crm_resource --ban for another copy")
            : client.Write(new(CopyAttributes.BanKey(own.Name, client.Node), "true"), cancellation) == AttributeOutcome.Done
            ? ToolAnswer.Done
            : ToolAnswer.NoQuorum;

    private static IEnumerable<string> Copy(OcfResource clone, string node, CopyState copy) => copy.Role == CopyRole.Stopped ? [] :
    [
        Element("resource", ("id", clone.Name), ("resource_agent", $"ocf:{clone.Provider}:{clone.Type}"),
            ("role", copy.Role == CopyRole.Primary ? "Promoted" : "Unpromoted"), ("active", "true"), ("orphaned", "false"),
            ("failed", Word(copy.Failed)), ("nodes_running_on", "1")) + ">",
        Element("node", ("name", node), ("id", node)) + "/>", "</resource>",
    ];

    private static string Word(bool value) => value ? "true" : "false";

    private static string Element(string name, params (string Name, string Value)[] attributes) =>
        $"<{name}" + string.Concat(attributes.Select(attribute => $" {attribute.Name}=\"{SecurityElement.Escape(attribute.Value)}\""));

    private List<string> Partition(AttributeTable? table) =>
        table is null ? [client.Node] : [.. table.Members.Select(member => member.Node).Order(StringComparer.Ordinal)];
}
