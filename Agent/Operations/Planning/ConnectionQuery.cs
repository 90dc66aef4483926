using System.Net;
using System.Net.Sockets;
using ClusterPortal.Agent.Operations.Actions;
using ClusterPortal.Agent.Operations.Editing;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Planning;

/// <summary>Checks a request for a service's connections, and asks the directors that get its clients.</summary>
internal sealed class ConnectionQuery(ClusterStatus status, INodeChannel channel)
{
    /// <summary>An agent stops reading after 10 s.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    private readonly ClusterView _view = ClusterView.Of(status);

    public async Task<Answer<ConnectionList>> ReadAsync(string name, ConnectionFilter filter, CancellationToken cancellationToken)
    {
        if (status.Topology.VirtualServices.FirstOrDefault(one => one.Name == name) is not { } service)
        {
            return Answers.Not<ConnectionList>(Codes.NotFound,
                $"Cluster \"{status.Cluster.Name}\" has no virtual service named \"{name}\".");
        }

        var resolved = Resolve(service, filter);
        if (resolved.Error is { } mistake)
            return new(null, mistake);
        var holder = IpvsCompiler.Holders(status.Topology).GetValueOrDefault(name);
        if (holder is null || _view.Group(holder.Name) is not { Owners: [_, ..] owners })
            return Answers.Not<ConnectionList>(Codes.Conflict, $"No node runs the director of {name}, so it has no connections to list.");

        var command = new AgentCommand(Guid.Empty, ConnectionList.Verb) { Service = name, Filter = resolved.Value };
        var answers = await Task.WhenAll(owners.Select(node => AskAsync(node, command, cancellationToken)));
        return Array.Find(answers, answer => !answer.Ok) ?? Answers.Ok(Join([.. answers.Select(answer => answer.Value!)], filter.Limit));
    }

    /// <summary>Gives the filter the form that agents read: a network, and an address with or without a port.</summary>
    private Answer<ConnectionFilter> Resolve(VirtualService service, ConnectionFilter filter)
    {
        if (filter.Limit is < 1 or > ConnectionFilter.MaxLimit)
            return Answers.Invalid<ConnectionFilter>("/limit", "out-of-range", $"limit must be from 1 to {ConnectionFilter.MaxLimit}.");
        var resolved = new ConnectionFilter(Limit: filter.Limit);
        if (filter.Client?.Trim() is { Length: > 0 } client)
        {
            if (ParseNetwork(client) is not { } network)
            {
                return Answers.Invalid<ConnectionFilter>("/client", "not-a-network",
                    $"The client must be an IP address, or a network such as 198.51.100.0/24.");
            }

            resolved = resolved with { Client = network.ToString() };
        }

        if (filter.RealServer?.Trim() is { Length: > 0 } given)
        {
            var request = new OperationRequest(ConnectionList.Verb, Service: service.Name, RealServer: given);
            var server = ServerNames.Resolve(request, status.Topology).RealServer!;
            if (!IsEndpoint(server))
            {
                var known = NameList.Of(ServerNames.Of(service, status.Topology));
                return Answers.Invalid<ConnectionFilter>("/realServer", "unknown-server",
                    $"\"{given}\" does not identify a real server of {service.Name}. It has: {known}.");
            }

            resolved = resolved with { RealServer = server };
        }

        if (filter.State?.Trim() is not { Length: > 0 } state)
            return Answers.Ok(resolved);
        return ConnectionFilter.States.Contains(state, StringComparer.OrdinalIgnoreCase)
            ? Answers.Ok(resolved with { State = state })
            : Answers.Invalid<ConnectionFilter>("/state", "unknown-word",
                $"The state must be one of: {string.Join(", ", ConnectionFilter.States)}.");
    }

    private static IPNetwork? ParseNetwork(string text)
    {
        var written = text.Split('/')[0];
        if (!IPAddress.TryParse(written, out var address))
            return null;
        // .NET also reads abbreviated and octal IPv4 addresses, which would select other clients than the user means.
        if (address.AddressFamily is AddressFamily.InterNetwork && address.ToString() != written)
            return null;
        if (written == text)
            return new IPNetwork(address, address.GetAddressBytes().Length * 8);
        return IPNetwork.TryParse(text, out var network) ? network : null;
    }

    /// <summary>Any address will do, because a server that was removed from the topology may still have connections.</summary>
    private static bool IsEndpoint(string text) => IPEndPoint.TryParse(text, out _) && text.AsSpan().ContainsAny('.', ':');

    private async Task<Answer<ConnectionList>> AskAsync(string node, AgentCommand command, CancellationToken cancellationToken)
    {
        var result = await channel.AskAsync(node, command, Patience, cancellationToken);
        if (result is null)
            return Answers.Not<ConnectionList>(Codes.Unreachable, $"The agent of {node} did not answer. Run \"ipvsadm -Lnc\" there.");
        return result.Connections is { } list
            ? Answers.Ok(list)
            : Answers.Not<ConnectionList>(Codes.Conflict, Sentence.Reported(result.Error));
    }

    /// <summary>With connection sync, active-active directors also have each other's entries.</summary>
    private static ConnectionList Join(List<ConnectionList> lists, int limit)
    {
        var all = lists.SelectMany(list => list.Connections)
            .DistinctBy(one => (one.Protocol, one.Client, one.Virtual, one.RealServer)).ToList();
        var end = all.Count > limit ? ConnectionListEnd.Limit : lists.Max(list => list.End);
        return new([.. lists.SelectMany(list => list.Nodes)], [.. all.Take(limit)], limit, end, lists.Sum(list => list.Examined));
    }
}
