using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Text;

/// <summary>Records know a real server as address:port. People know it by its name, or by that of its node.</summary>
public sealed partial class ServerNames
{
    private static readonly ConditionalWeakTable<ClusterTopology, ServerNames> Known = [];

    private readonly Dictionary<string, string> _byEndpoint = new(StringComparer.Ordinal);

    private ServerNames(ClusterTopology topology)
    {
        var nodes = new ServerNodes(topology);
        foreach (var service in topology.VirtualServices)
        {
            foreach (var server in service.RealServers)
            {
                if ((server.Name ?? nodes.Of(server)) is { } name)
                    _byEndpoint.TryAdd(IpvsCompiler.ServerName(service, server), name);
            }
        }
    }

    /// <summary>An endpoint that is not part of a URL, and not in parentheses behind a name already.</summary>
    [GeneratedRegex(@"(?<![0-9.(]|//)(?:[0-9.]{7,15}|\[[0-9a-f:.]{2,45}\]):[0-9]+", RegexOptions.None, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex Endpoint { get; }

    public static ServerNames Of(ClusterTopology topology) => Known.GetValue(topology, static one => new(one));

    /// <summary>A machine that serves several ports keeps the endpoint, which says which of them is meant.</summary>
    public string Brief(string endpoint) =>
        _byEndpoint.TryGetValue(endpoint, out var name) && _byEndpoint.Values.Count(other => other == name) == 1 ? name : Full(endpoint);

    /// <summary>The endpoints stay in the text, because another machine may have had the address then.</summary>
    public string AddTo(string text) => Endpoint.Replace(text, found => Full(found.Value));

    private string Full(string endpoint) => _byEndpoint.TryGetValue(endpoint, out var name) ? $"{name} ({endpoint})" : endpoint;
}
