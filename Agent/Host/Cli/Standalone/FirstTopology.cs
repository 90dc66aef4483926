using System.Globalization;
using System.Net;
using System.Text;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Client.Shell.Edits;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Cli.Standalone;

/// <summary>The topology that init makes of its flags, or of a predecessor's files.</summary>
/// <param name="peers">Each as NAME=ADDRESS, or as a name that resolves.</param>
internal sealed class FirstTopology(string name, string node, IReadOnlyList<string> peers, TextWriter output)
{
    private const string PathName = "lan";

    /// <value>The differences that the import has printed.</value>
    public IReadOnlyList<string> Said { get; private set; } = [];

    /// <value>This host first.</value>
    private List<(string Name, IPAddress Address)> Hosts { get; set; } = [];

    public ClusterTopology OfFlags(IReadOnlyList<string> vips, string? check)
    {
        var resources = vips.Select(Vip).ToList();
        var firstVip = IPAddress.Parse(resources[0].Address);
        Hosts = peers.Count > 0 ? WithPeers() : [(node, ThisHost.AddressBeside(firstVip))];
        return Cluster(resources, check);
    }

    /// <summary>The files are this host's. What they do not say of it and its peers is answered from the flags.</summary>
    /// <param name="isObserving">A take-over will follow, which reads the peers' files.</param>
    public ClusterTopology OfImport(IReadOnlyList<ImportFile> files, Dictionary<string, string> answers, bool isObserving)
    {
        Hosts = WithPeers();
        var hosts = new ImportFile("hosts", Encoding.UTF8.GetBytes(string.Concat(Hosts.Select(host => $"{host.Address} {host.Name}\n"))));
        var request = new ImportRequest { Name = name, Files = [.. files, hosts], AcceptSplitRisk = true, Answers = answers };
        var (report, given) = (Importer.Read(request), answers.Keys.ToList());
        while (report.Questions.Any(open => !open.Answered && AnswerTo(open.Key) is { } answer && answers.TryAdd(open.Key, answer)))
            report = Importer.Read(request);
        Said = [.. report.Differences.Select(difference => difference.Message)];
        foreach (var line in ImportText.Summary(report))
            output.WriteLine(line);
        foreach (var line in report.Lines.Where(line => line.Outcome is ImportOutcome.Error)) // the summary has the warnings
            output.WriteLine($"{line.File}:{line.Line}:{line.Column}: {line.Message}");
        var topology = report.Topology
            ?? throw new AgentException("The files cannot be imported. Correct or answer what is listed above.", ExitCodes.ConfigErrors);
        if (Hosts.Find(host => topology.Nodes.All(known => known.Name != host.Name)) is { Name: { } missing })
            throw Usage($"The files name {string.Join(", ", topology.Nodes.Select(n => n.Name))}, but not {missing}. Use --answer.");
        if (isObserving)
            output.WriteLine("take-over reads each node's own files, and carries over its priority, interfaces, checks and hooks.");
        else
            RequirePriorities(report, topology, given);
        if (topology.Paths.Any(path => path.Kind == PathKind.Unicast) || topology.Nodes.Count != Hosts.Count)
            return topology;
        output.WriteLine("Heartbeats go to the nodes' addresses by unicast, which take-over and a witness need.");
        var link = ThisHost.InterfaceFor(Hosts[0].Address);
        var kept = topology.Paths.Where(path => topology.Paths.Count > 1 && path.Interface != link && path.Name != PathName);
        return topology with
        {
            Paths = [new() { Name = PathName, Kind = PathKind.Unicast }, .. kept],
            Nodes = [.. topology.Nodes.Select(n =>
                n with { Addresses = [new(PathName, $"{Hosts.Find(h => h.Name == n.Name).Address}")] })],
        };

        string? AnswerTo(string key) => key.Split('.', 2) switch
        {
            ["nodes", "others"] => string.Join(',', Hosts.Skip(1).Select(host => host.Name)),
            ["address", _] when !answers.ContainsValue(Hosts[0].Address.ToString()) => Hosts[0].Address.ToString(),
            ["name", _] when !answers.Any(one => one.Value == node && one.Key.Split('.')[0] is "name" or "nodes") => node,
            ["priority", var subject] => InterimPriority(subject, report.Topology, isObserving),
            _ => null,
        };
    }

    private ClusterTopology Cluster(List<IpResource> vips, string? check) => new()
    {
        Name = name,
        Quorum = Hosts.Count == 2 ? new() { Policy = QuorumPolicy.TwoNode, AcceptSplitRisk = true } : new(),
        Paths = [new() { Name = PathName, Kind = PathKind.Unicast }],
        Nodes = [.. Hosts.Select(host => new Node
        {
            Name = host.Name,
            Priority = host.Name == node ? 110 : 100,
            Roles = [NodeRole.Director],
            Addresses = [new(PathName, host.Address.ToString())],
        })],
        Groups =
        [
            new()
            {
                Name = "vip",
                Resources = [.. vips],
                Conditions = check is null ? null : Conditions(check),
                MoveWhenNotServed = true,
            },
        ],
    };

    private List<(string Name, IPAddress Address)> WithPeers()
    {
        var others = peers.Select(Peer).ToList();
        if (others.Count == 0)
            throw Usage("Name the other node, as in --peer lb2=192.0.2.12.");
        return [(node, ThisHost.AddressTowards(others[0].Address)), .. others];
    }

    /// <summary>A weight moves a group only if it exceeds the gap between the priorities, so a guess could turn the check off.</summary>
    private static void RequirePriorities(ImportReport report, ClusterTopology topology, List<string> given)
    {
        var open = topology.Groups.Where(IsWeighted)
            .SelectMany(group => group.Preferences.Select(one => $"priority.{one.Node}.{group.Name}"))
            .Where(key => report.Questions.Any(question => question.Key == key) && !given.Contains(key)).ToList();
        if (open.Count > 0)
        {
            throw Usage("Nothing was changed. Weighted checks depend on the priority in the other node's keepalived.conf. "
                + $"Add {string.Join(' ', open.Select(key => $"--answer {key}=NUMBER"))}.");
        }
    }

    /// <summary>
    /// Until the take-over reads the peer's file, it ranks next to this host, so that any weight moves the group. The import takes the
    /// peer of a BACKUP for the master, which is wrong if this host has the VIP.
    /// </summary>
    /// <param name="subject">PEER.GROUP.</param>
    private string? InterimPriority(string subject, ClusterTopology? topology, bool isObserving)
    {
        foreach (var group in topology?.Groups ?? [])
        {
            if (group.PreferenceOf(node) is not { } own
                || group.Preferences.FirstOrDefault(one => $"{one.Node}.{group.Name}" == subject) is not { } peer)
                continue;
            var outranksOwner =
                peer.Score > own.Score && group.Resources.OfType<IpResource>().Any(vip => ThisHost.Has(IPAddress.Parse(vip.Address)));
            if (!outranksOwner && !IsWeighted(group))
                return isObserving ? peer.Score.ToString(CultureInfo.InvariantCulture) : null;
            return Math.Max(1, own.Score + (peer.Score > own.Score && !outranksOwner ? 1 : -1)).ToString(CultureInfo.InvariantCulture);
        }

        return null;
    }

    private static bool IsWeighted(Group group) => group.Conditions?.Any(condition => condition.Weight != 0) == true;

    /// <summary>.NET would also read 192.0.2 and 010.0.0.1, as other addresses than were meant.</summary>
    private static IPAddress? Parse(string text) => IPAddress.TryParse(text, out var address)
        && (text.Contains(':', StringComparison.Ordinal) || $"{address}" == text) ? address : null;

    private static AgentException Usage(string message) => new(message, ExitCodes.Usage);

    private static (string Name, IPAddress Address) Peer(string text)
    {
        var peer = NamedHost.Read(text);
        if (ThisHost.Has(peer.Address))
            throw Usage($"--peer {text} is this host's own address. Give that of the other node.");
        return (peer.Name, peer.Address);
    }

    private List<NodeCondition> Conditions(string url)
    {
        var condition = CheckUrl.Parse(url) ?? throw Usage(
            "--check takes a URL with an IP address, such as http://127.0.0.1/health, dns://127.0.0.1/example.net or "
            + $"tcp://127.0.0.1:3306, without a login. Its protocol is one of: {CheckUrl.Schemes}.");
        var conditions = CheckUrl.OnEachNode(condition, Hosts.ConvertAll(host => (host.Name, host.Address.ToString())));
        var check = ConditionCheck.Of(condition)!;
        if (conditions.Count > 1)
        {
            output.WriteLine($"Each node checks its own address: {string.Join(", ", Hosts.Select(h => $"{h.Name} {h.Address}"))}.");
        }
        else if (!check.IsLoopback && ThisHost.Has(IPAddress.Parse(check.Address)))
        {
            output.WriteLine($"warning: Every node checks {check.Address}, which is this host's. Unless each has that address, the VIP "
                + "cannot fail over. Check 127.0.0.1, or apply a condition for each node.");
        }

        return conditions;
    }

    /// <summary>It names no interface, because the other nodes may call theirs differently. Each agent finds it by the network.</summary>
    private IpResource Vip(string text, int index)
    {
        var (parts, length) = (text.Split('/', 2), 0);
        if (Parse(parts[0]) is not { } address
            || (parts.Length == 2 && !int.TryParse(parts[1], NumberStyles.None, CultureInfo.InvariantCulture, out length)))
            throw Usage($"--vip {text} is not an address such as 192.0.2.100/24.");
        var link = ThisHost.InterfaceFor(address)
            ?? throw Usage($"{address} is in no network of this host. Correct it, or name its interface in a topology file (init -f).");
        output.WriteLine($"The VIP {address} goes on {link}.");
        return new() { Name = $"vip{index + 1}", Address = address.ToString(), PrefixLength = parts.Length == 2 ? length : null };
    }
}
