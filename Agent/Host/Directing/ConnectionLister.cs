using ClusterPortal.Agent.Linux;
using ClusterPortal.Agent.Linux.Ipvs;
using ClusterPortal.Agent.Linux.Processes;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Directing;

/// <summary>Answers the command <c>connections</c> from this node's kernel, one reading at a time.</summary>
internal sealed class ConnectionLister(string node, IIpvs ipvs, Func<ClusterTopology?> topology, TimeProvider time)
{
    /// <summary>Many kernels walk the table from its start for every page, so a very large one would take hours.</summary>
    private static readonly TimeSpan LongestForPortal = TimeSpan.FromSeconds(10);

    /// <summary>The relay waits 4 s for an answer, and carries no other command meanwhile.</summary>
    private static readonly TimeSpan LongestForMember = TimeSpan.FromSeconds(2);

    private readonly Lock _reading = new();

    /// <summary>On an ordinary thread of its own, which every real-time thread preempts.</summary>
    public Task<CommandResult> ListForPortalAsync(AgentCommand command) => Threads.Call(
        "connections", () => List(command, LongestForPortal));

    public CommandResult ListForMember(AgentCommand command) => List(command, LongestForMember);

    private CommandResult List(AgentCommand command, TimeSpan longest)
    {
        var current = topology();
        if (current?.VirtualServices.FirstOrDefault(one => one.Name == command.Service) is not { } service)
            return CommandResult.Refused($"{node} is not a director of the service {command.Service}.");
        if (!ipvs.Available)
            return CommandResult.Refused($"IPVS is not available on {node}, so there is no connection table to list.");
        if (!_reading.TryEnter())
            return CommandResult.Refused($"{node} is reading its connection table for another request. Try again in a few seconds.");
        try
        {
            return new CommandResult(Ok: true) { Connections = Read(current, service, command.Filter ?? new(), longest) };
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or FormatException)
        {
            return CommandResult.Refused($"{node} cannot list its connections: {e.Message}");
        }
        finally
        {
            _reading.Exit();
        }
    }

    private ConnectionList Read(ClusterTopology current, VirtualService service, ConnectionFilter filter, TimeSpan longest)
    {
        var began = time.GetTimestamp();
        var limit = Math.Clamp(filter.Limit, 1, ConnectionFilter.MaxLimit);
        var matcher = new ConnectionMatcher(current, service, filter);
        using var table = ipvs.OpenConnections();
        var scan = ConnectionScan.Of(table, matcher.Matches, limit, () => time.GetElapsedTime(began) > longest);
        return new ConnectionList([node], [.. scan.Found.Select(Describe)], limit, scan.End, scan.Examined);
    }

    private static ConnectionEntry Describe(IpvsConnection entry) =>
        new(entry.Protocol, entry.Client.ToString(), entry.Virtual.ToString(), entry.Destination.ToString(), entry.State, entry.Expires);
}
