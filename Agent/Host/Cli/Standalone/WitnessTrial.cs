using System.Net;
using System.Net.Sockets;
using ClusterPortal.Agent.Host.Daemon.Changes;
using ClusterPortal.Agent.Host.Peers.Relay;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Linux.Time;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Cli.Standalone;

/// <summary>
/// Listens in the place of a witness's agent, to find out whether it could vote. The members answer a question wherever it comes from, but
/// they send heartbeats only to the declared address, which NAT hides.
/// </summary>
internal sealed class WitnessTrial : IDisposable
{
    private static readonly TimeSpan BeyondDeadtime = TimeSpan.FromSeconds(10);

    private readonly ClusterTopology _topology;
    private readonly List<IPEndPoint> _places;
    private readonly List<DirectRelay> _listeners = [];

    /// <param name="topology">With the witness.</param>
    /// <exception cref="AgentException">Another program has its port.</exception>
    public WitnessTrial(JoinSecret secret, ClusterTopology topology)
    {
        _topology = topology;
        var places = from address in topology.Nodes.First(node => node.Name == topology.Quorum.Witness).Addresses
                     from path in topology.Paths
                     where path.Name == address.Path && path.Kind == PathKind.Unicast
                     select new IPEndPoint(IPAddress.Parse(address.Address), path.Port);
        _places = [.. places.Distinct()];
        _places.ForEach(place => Listen(secret, place));
    }

    /// <summary>Null: each of these members that sends heartbeats reaches this host.</summary>
    public string? Failure(IReadOnlyList<Member> members)
    {
        if (_listeners.Count == 0)
            return null;
        var unheard = members.Where(member => !member.Report.IsObserving()).Select(member => member.Name).ToList();
        var longest = TimeSpan.FromMilliseconds(_topology.Timing.DeadtimeMs) + BeyondDeadtime;
        if (Polling.Until(AreAllHeard, longest, TimeSpan.FromMilliseconds(200)))
            return null;
        return $"this host could not vote: the heartbeats of {string.Join(", ", unheard)} do not arrive at {string.Join(", ", _places)}. "
            + "A witness needs an address that the other nodes reach without NAT, and firewalls that admit this UDP port.";

        // The agent's own heartbeats would open a stateful firewall, and these questions do the same.
        bool AreAllHeard()
        {
            _listeners.ForEach(listener => listener.Members.Survey(unheard));
            unheard.RemoveAll(IsHeard);
            return unheard.Count == 0;
        }
    }

    public void Dispose() => _listeners.ForEach(listener => listener.Dispose());

    private bool IsHeard(string member) => _topology.Nodes.First(node => node.Name == member).Addresses
        .Any(address => _listeners.Exists(listener => listener.HasHeartbeatFrom(IPAddress.Parse(address.Address))));

    private void Listen(JoinSecret secret, IPEndPoint place)
    {
        try
        {
            _listeners.Add(new DirectRelay(secret.Revision.ClusterId, secret.Keys, _topology, place));
        }
        catch (SocketException e) when (e.SocketErrorCode == SocketError.AddressAlreadyInUse)
        {
            Dispose();
            throw new AgentException($"Nothing was changed, because this host could not vote: another program has the UDP port of {place}. "
                + "\"ss -ulpn\" names it. If that is another cluster's agent, give this cluster's paths another port.", e);
        }
        catch (SocketException e)
        {
            Dispose();
            throw new AgentException($"Nothing was changed, because this host could not vote: it cannot listen on {place} ({e.Message}). "
                + "Run this as root, on the host that has this address.", e);
        }
    }
}
