using System.CommandLine;
using System.Text.Json;
using System.Text.Json.Nodes;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Editing;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Shell.Edits;

/// <summary><c>add node</c> and <c>remove node</c>.</summary>
internal static class NodeVerbs
{
    private const string JoinSecretFile = "/var/lib/clusterportal-agent/standalone/join-secret";

    public static PartVerb Add()
    {
        var node = PartVerb.Subject("node", "Its host name, or NAME=ADDRESS.");
        var addresses = new Argument<string[]>("address") { Description = "One for each unicast path. Default: that of its name." };
        var role = PartVerb.Text("--role", "role", "Default: real-server at a real server's address, and otherwise director.")
            .AcceptOnlyFromAmong("director", "real-server", "member", "witness");
        var priority = new Option<int?>("--priority") { HelpName = "number", Description = "The highest gets the VIPs. Default: 100." };
        var split = SplitOption();
        var command = new Command("node", "Add a node, and show how to set it up.") { node, addresses, role, priority, split };
        return new(command, (args, draft) =>
        {
            var parts = args.GetRequiredValue(node).Split('=', 2);
            var own = AddressesOf(draft.Topology(), parts[0], [.. parts.Skip(1), .. args.GetValue(addresses) ?? []]);
            Add(draft, parts[0], own, args.GetValue(role), args.GetValue(priority));
            SettlePair(draft, args.GetValue(split));
            draft.NextSteps.Add(draft.HasPortal
                ? $"Run on {parts[0]} what this prints: clusterportal create node-command {parts[0]} -c {draft.Document.Text("name")}"
                : $"Install the agent on {parts[0]}, and run here: ssh {parts[0]} clusterportal join < {JoinSecretFile}");
        });
    }

    public static PartVerb Remove()
    {
        var subject = PartVerb.Subject("node", "Its name.");
        var split = SplitOption();
        var command = new Command("node", "Remove a node, with its preferences and fencing. Its groups move away.") { subject, split };
        return new(command, (args, draft) =>
        {
            var name = args.GetRequiredValue(subject);
            NodeEdits.Remove(draft.Document, Draft.Choose(draft.Document.All("nodes"), name, "node", "its name"));
            var quorum = draft.Document["quorum"]!.AsObject();
            if (quorum.Text("witness") == name)
            {
                quorum.Remove("witness");
                quorum["policy"] = "majority";
            }

            SettlePair(draft, args.GetValue(split));
            var revoke = $"clusterportal delete agent {name} -c {draft.Document.Text("name")}";
            if (draft.HasPortal)
                draft.NextSteps.Add($"Purge the agent's package on {name}, and run: {revoke}");
        });
    }

    /// <param name="role">Null: the likely one.</param>
    public static void Add(Draft draft, string name, List<NodeAddress> addresses, string? role = null, int? priority = null)
    {
        var topology = draft.Topology();
        if (topology.Nodes.Any(other => other.Name == name))
            throw Draft.Refusal($"The cluster has a node {name} already.");
        var entry = JsonSerializer.SerializeToNode(new Node { Name = name, Addresses = addresses }, ContractJson.Default.Node)!.AsObject();
        role ??= LikelyRole(topology, addresses);
        entry["roles"] = new JsonArray(role == "witness" ? "member" : role);
        entry.Put("priority", priority ?? (role == "witness" ? 1 : null));
        NodeEdits.Add(draft.Document, entry);
        if (role != "witness")
            return;
        if (topology.Quorum.Witness is { } present)
            throw Draft.Refusal($"{present} is the witness. Remove it first.");
        draft.Document["quorum"]!["policy"] = "witness";
        draft.Document["quorum"]!["witness"] = name;
    }

    public static void AcceptSplitRisk(Draft draft)
    {
        draft.Document["quorum"]!["policy"] = "two-node";
        draft.Document["quorum"]!["acceptSplitRisk"] = true;
    }

    private static Option<bool> SplitOption() => new("--accept-split-risk")
    {
        Description = "If the result is a pair, let each node run without the other. Both take the VIP if they lose contact.",
    };

    private static void SettlePair(Draft draft, bool acceptsSplit)
    {
        if (NodeEdits.Voters(draft.Document) != 2)
            return;
        if (acceptsSplit)
        {
            AcceptSplitRisk(draft);
        }
        else if (draft.Document["quorum"]!.AsObject().Text("policy") == "majority")
        {
            draft.NextSteps.Add("Two voters fail over only with a third, or at the risk of split-brain: "
                + $"{draft.Program} edit --set '/quorum={{policy: two-node, acceptSplitRisk: true}}'");
        }
    }

    /// <summary>With NAT the role real-server would replace the host's default route, which is left for the user to decide.</summary>
    private static string LikelyRole(ClusterTopology topology, List<NodeAddress> addresses)
    {
        var servers = topology.VirtualServices.SelectMany(service => service.RealServers)
            .Where(server => addresses.Exists(own => own.Address == server.Address)).ToList();
        if (servers.Count > 0)
            return servers.Exists(server => server.Forwarding == ForwardingMethod.Masq) ? "member" : "real-server";
        return topology.Nodes.Any(node => node.Roles.Contains(NodeRole.Director)) ? "director" : "member";
    }

    private static List<NodeAddress> AddressesOf(ClusterTopology topology, string name, List<string> given)
    {
        if (Addresses.Parse(name) is not null)
            throw Draft.Mistake($"Give the node's host name too, as in lb3={name}.");
        var paths = topology.Paths.Where(path => path.Kind == PathKind.Unicast).Select(path => path.Name).ToList();
        if (given.Count == 0 && paths.Count == 1)
            return [new(paths[0], NamedHost.Read(name).Address.ToString())];
        if (paths.Count == 0)
            paths = [.. topology.Paths.Where(path => path.Kind != PathKind.Serial).Select(path => path.Name).Take(given.Count)];
        if (given.Count != paths.Count)
            throw Draft.Mistake($"Give one address of {name} for each of these heartbeat paths, in this order: {Draft.Listed(paths)}.");
        return [.. paths.Zip(given, (path, address) => new NodeAddress(path, NamedHost.AddressIn(address).ToString()))];
    }
}
