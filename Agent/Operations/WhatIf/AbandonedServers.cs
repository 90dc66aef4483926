using System.Net;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.WhatIf;

/// <summary>
/// The real servers on the nodes that a change removes. Such a node's agent gives up the VIP, tunnel and gateway that it has set up, while
/// the server's health check goes on passing. What the administrator has set up stays, so no stop can be predicted.
/// </summary>
internal sealed class AbandonedServers(ClusterView view, TopologyDelta delta)
{
    private readonly ServerNodes _nodes = new(delta.Before);

    private readonly List<string> _removed =
        [.. delta.Before.Nodes.Select(node => node.Name).Except(delta.After.Nodes.Select(node => node.Name), StringComparer.Ordinal)];

    public IEnumerable<Impact> Resets()
    {
        foreach (var node in _removed)
        {
            if (view.Services.FirstOrDefault(service => HasClientsOn(node, service)) is not { Declared.Name: var used })
                continue;
            Sentence message = $"Clients of {used} can lose requests, because the removed node {node} undoes its setup as a real server. "
                + $"Run out-of-service {node} first, and let its connections end.";
            yield return new Impact(ImpactKind.Node, node, ImpactEffect.Reset, Sentence.Text(message));
        }
    }

    /// <summary>The table also has the servers that an earlier revision has removed, and that still drain.</summary>
    private bool HasClientsOn(string node, ServiceView service)
    {
        var used = service.Row?.Destinations.Where(entry => entry.Weight > 0 || entry.ActiveConnections > 0) ?? [];
        return used.Any(entry => !entry.Fallback && NodeAt(entry.Remote) == node);
    }

    private string? NodeAt(string endpoint) =>
        IPEndPoint.TryParse(endpoint, out var parsed) ? _nodes.Of(new RealServer { Address = parsed.Address.ToString() }) : null;
}
