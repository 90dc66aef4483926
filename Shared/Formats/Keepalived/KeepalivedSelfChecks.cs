using System.Net;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Keepalived;

/// <summary>
/// A virtual server in which each node lists only itself balances nothing. It is there for its check, whose notify_down ends keepalived.
/// No shared table can do that, so it becomes a condition of the VIP's group.
/// </summary>
internal sealed class KeepalivedSelfChecks(
    ImportContext context, List<KeepalivedFile> files, ImportedMembership members, List<Group> groups)
{
    /// <summary>The answer that selects this reading.</summary>
    public const string Own = "own";

    private readonly Func<Statement, bool> _stopsKeepalived = KeepalivedLostFailover.Stoppers(context);

    private readonly ILookup<(string Node, SourceLine Line), Statement> _blocks = files
        .SelectMany(file => file.Statements.Where(s => s.Name is "virtual_server" && s.Value is not "group"),
            (file, block) => (file, block))
        .ToLookup(one => (one.file.Node, one.block.Line), one => one.block);

    private readonly ILookup<string, int> _groupOfVip = groups.Index()
        .SelectMany(group => group.Item.Resources.OfType<IpResource>(), (group, vip) => (vip.Address, group.Index))
        .ToLookup(one => one.Address, one => one.Index, StringComparer.Ordinal);

    /// <summary>Without the table, clients of the VIP would reach the same port on its owner.</summary>
    public bool IsPossible(List<(string Node, ImportedService Service)> nodes) => nodes.Count == files.Count
        && nodes[0].Service.Key is { Address: { } vip, Port: > 0 } key && _groupOfVip.Contains(vip.ToString())
        && nodes.TrueForAll(node => node.Node != Own && node.Service.Servers.Count == 1 && ServerOf(node.Service).Port == key.Port
            && (key.Protocol is IpvsProtocol.Tcp || CheckOf(node.Service).Type is CheckType.Command)
            && CheckOf(node.Service).DynamicWeight is not true && Lines(node).Any());

    /// <summary>A file need not give its node's address. But nobody ends keepalived because another machine has failed.</summary>
    public bool IsCertain(List<(string Node, ImportedService Service)> nodes)
    {
        if (nodes.Exists(node => CheckOf(node.Service).Type is CheckType.On or CheckType.Ping))
            return false;
        if (nodes.TrueForAll(node => IPAddress.IsLoopback(IPAddress.Parse(ServerOf(node.Service).Address))))
            return nodes.TrueForAll(node => Hooks(node).Any(_stopsKeepalived));
        return nodes.DistinctBy(node => ServerOf(node.Service).Address, StringComparer.Ordinal).Count() == nodes.Count
            && nodes.TrueForAll(node => ListsOnlyItself(node) || (Hooks(node).Any(_stopsKeepalived)
                && (nodes.Count > 1 || AddressOf(node.Node) is not { } known || known == ServerOf(node.Service).Address)));
    }

    public bool ListsOnlyItself((string Node, ImportedService Service) node) => members.Nodes.Count > 1 && node.Service.Servers.Count == 1
        && ServerOf(node.Service).Address == AddressOf(node.Node);

    public IEnumerable<Statement> Hooks((string Node, ImportedService Service) node) =>
        Lines(node).Where(statement => statement.Name is "notify_down" or "quorum_down");

    public void Replace(List<(string Node, ImportedService Service)> nodes)
    {
        var at = _groupOfVip[nodes[0].Service.Key.Address!.ToString()].First();
        var conditions = new KeepalivedMerge(nodes.Count).Conditions(nodes.Select(node => (node.Node, Condition(node.Service))));
        groups[at] = groups[at] with { Conditions = [.. groups[at].Conditions ?? [], .. conditions!] };
        foreach (var node in nodes)
        {
            var replaced = Hooks(node).Where(_stopsKeepalived).ToList();
            files.Find(file => file.Node == node.Node)!.Statements.RemoveAll(replaced.Contains);
            foreach (var statement in Lines(node))
            {
                statement.Line.Retract(upTo: replaced.Contains(statement) ? ImportOutcome.Warning : ImportOutcome.Ignored);
                statement.Line.Translated($"A condition replaces this virtual server.");
            }
        }

        foreach (var (_, service) in nodes)
        {
            service.Line.Warning(1, $"Each node lists only itself, so {service.Shown} becomes a condition of {groups[at].Name}, and no "
                + $"virtual service. The server, and the port that is checked, must listen on all addresses. "
                + $"A node can take the VIP again as soon as its check passes.");
            if (nodes.Count == 1 && !IPAddress.IsLoopback(IPAddress.Parse(ServerOf(service).Address)))
                service.Line.Warning(1, $"Only one node's file was read. If the others list {ServerOf(service).Address} too, "
                    + $"answer {KeepalivedServiceMerge.KeyOf(service.Key)} with all, which keeps the virtual service.");
            if (CheckOf(service) is { Type: CheckType.Negotiate } check
                && check is not { Service: "http" or "https", Receive: null, VirtualHost: null })
                service.Line.Warning(1,
                    $"The condition checks only the connection or the HTTP status. A script condition can check more.");
            if (service.Service.Fallback is not null)
                service.Line.Warning(1, $"{"sorry_server"} is not imported, so it no longer has any effect.");
        }
    }

    private string? AddressOf(string node) => members.Nodes.Find(known => known.Name == node)?.Address
        ?? context.AddressOf(context.Given("name." + node) ?? node);

    private static RealServer ServerOf(ImportedService service) => service.Servers.GetAt(0).Value.Server;

    private static HealthCheck CheckOf(ImportedService service) => ServerOf(service).Check ?? service.Service.Check;

    /// <summary>It checks the loopback address, which is also right for a node whose file is missing.</summary>
    private static NodeCondition Condition(ImportedService service)
    {
        var (check, server, name) = (CheckOf(service), ServerOf(service), ImportedNames.Plain(service.Shown));
        NodeCondition condition = check switch
        {
            { Type: CheckType.Command } => new ScriptCondition { Name = name, Command = check.Command },
            { Service: "http" or "https", VirtualHost: null } => new HttpCondition
            {
                Name = name,
                Request = "/" + check.Request?.TrimStart('/'),
                Statuses = check.Statuses,
                Tls = check.Service is "https",
            },
            _ => new TcpCondition { Name = name },
        };
        if (condition is PortCondition port)
        {
            var elsewhere = check.Address == server.Address || check.Address == service.Key.Address!.ToString() ? null : check.Address;
            condition = port with { Address = elsewhere ?? (service.Key.Ipv6 ? "::1" : port.Address), Port = check.Port ?? server.Port };
        }

        // A condition has one interval. With that of the retries, it tolerates a failure for as long as keepalived did.
        return condition with
        {
            IntervalMs = check.RetryIntervalMs ?? check.IntervalMs,
            TimeoutMs = Math.Max(100, check.TimeoutMs),
            Fall = check.FailureCount,
        };
    }

    private static IEnumerable<Statement> WithContents(Statement block) => block.Block.SelectMany(WithContents).Prepend(block);

    /// <summary>None if a loop makes several virtual servers of the same lines.</summary>
    private IEnumerable<Statement> Lines((string Node, ImportedService Service) node) =>
        _blocks[(node.Node, node.Service.Line)].Take(2).ToList() is [var block] ? WithContents(block) : [];
}
