using System.Net;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Resources.Kinds;

/// <summary>What routes and rules share: each is an entry in the kernel that names a routing table.</summary>
internal abstract class RoutingEntry(long? tableNumber, string? tableName) : IResourceKind
{
    public ActionResult Start(TimeSpan longest) => RoutingTables.Number(tableNumber, tableName) is { } table
        ? Try(() => Add(table))
        : ActionResult.Failed($"the routing table {tableName} is not in /etc/iproute2/rt_tables");

    // With an unknown table nothing was added, and a failed stop would keep the group from starting elsewhere.
    public ActionResult Stop(TimeSpan longest, CancellationToken cancellation) =>
        RoutingTables.Number(tableNumber, tableName) is { } table ? Try(() => Remove(table)) : ActionResult.Done;

    public ResourceWord? Ask(TimeSpan longest, TimeSpan interval, CancellationToken cancellation)
    {
        var there = false;
        return Try(() => there = RoutingTables.Number(tableNumber, tableName) is { } table && Exists(table)).Failure is { } refusal
            ? ResourceWord.Unknown(refusal)
            : there ? ResourceWord.Running($"in the table") : ResourceWord.Stopped($"not in the table");
    }

    protected abstract void Add(uint table);

    protected abstract void Remove(uint table);

    protected abstract bool Exists(uint table);

    /// <param name="text">A network or one address; null: all addresses of the family.</param>
    protected static IPNetwork Network(string? text, bool ipv6) =>
        text is null ? new IPNetwork(ipv6 ? IPAddress.IPv6Any : IPAddress.Any, 0)
        : IPAddress.TryParse(text, out var host) ? new IPNetwork(host, host.GetAddressBytes().Length * 8)
        : IPNetwork.Parse(text);

    private static ActionResult Try(Action ask)
    {
        try
        {
            ask();
            return ActionResult.Done;
        }
        catch (KernelException e)
        {
            return ActionResult.Failed(e.Said);
        }
    }
}
