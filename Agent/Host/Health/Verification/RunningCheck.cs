using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text.Json;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Health.Checks.Protocols;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Health.Verification;

/// <summary>A client check on this node. It is a health check whose server is the VIP.</summary>
internal sealed class RunningCheck
{
    private (Instant Due, PhysicalAddress? Owner, bool Rests) _pace = (Instant.Past, null, false);

    /// <param name="earlier">The VIP's checks in the previous revision. An unchanged one keeps its history.</param>
    public RunningCheck(ClientCheck declared, ClusterTopology topology, string node, IEnumerable<RunningCheck> earlier)
    {
        var service = declared.Service ?? new VirtualService
        {
            Name = declared.Group.Name,
            Address = declared.Address,
            Port = declared.Port
        };

        // A longer wait would delay the alarm.
        var check = declared.Check with { TimeoutMs = Math.Min(declared.Check.TimeoutMs, topology.Timing.DeadtimeMs + 1_000) };
        var roles = topology.Nodes.FirstOrDefault(one => one.Name == node)?.Roles ?? [];
        var balanced = Balanced(declared, topology);

        // IPVS also balances the connections that its own host opens, and a standby director keeps its table.
        var hasTable = balanced.Count > 0 && roles.Contains(NodeRole.Director);
        Target = new CheckTarget(service, new RealServer { Address = declared.Address, Port = declared.Port, Check = check })
        {
            IsHalfOpen = hasTable,
        };
        Service = declared.Service?.Name;
        var hash = SHA256.HashData(JsonSerializer.SerializeToUtf8Bytes(declared.Check, ContractJson.Default.HealthCheck));
        var key = $"{declared.Address} check {Service} {Target.Protocol} {declared.Port} {Convert.ToHexString(hash, 0, 4)}";
        Record = earlier.FirstOrDefault(old => old.Record.Key == key)?.Record ?? new(key, ClientTest.Check);
        if (hasTable && Target is not
            { Check.Type: CheckType.Connect, Protocol: IpvsProtocol.Tcp, Server.AddressFamily: AddressFamily.InterNetwork })
            Obstacle = $"its own IPVS table would take the connection";
        else if (roles.Contains(NodeRole.RealServer)
            && balanced.Exists(s => s.RealServers.Any(r => r.Forwarding == ForwardingMethod.Masq)))
            Obstacle = $"behind NAT, the replies to a real server bypass the director";
    }

    public CheckTarget Target { get; }

    /// <value>Null: it is the group's.</value>
    public string? Service { get; }

    public TestRecord Record { get; }

    /// <value>Why this node's connection would not take a client's way; null: it would.</value>
    public Sentence? Obstacle { get; }

    public int UnderWay { get; set; }

    /// <value>Nobody has asked for it, so it must stay far below a site's rate limits.</value>
    public bool IsDefault { get; init; }

    /// <summary>A default check keeps its interval, except to confirm a miss or to ask a new owner.</summary>
    /// <param name="owner">Who answered the last ARP request.</param>
    public bool TakeTurn(Instant now, PhysicalAddress? owner)
    {
        var isSettled = Record is { State: ObservationState.Failed } or { State: ObservationState.Answered, IsMissing: false };
        if (IsDefault && isSettled && now < _pace.Due && (owner is null || owner.Equals(_pace.Owner)))
        {
            _pace.Rests = true;
            return false;
        }

        if (_pace.Rests && !Record.IsMissing)
            Record.Resume(now);
        _pace = (now + TimeSpan.FromMilliseconds(Target.Check.IntervalMs), owner ?? _pace.Owner, false);
        return true;
    }

    private static List<VirtualService> Balanced(ClientCheck check, ClusterTopology topology) =>
    [
        .. IpvsCompiler.ServicesOf(topology, check.Group).Where(service => check.Check.Type != CheckType.Ping
            && (service.Address is null || IPAddress.Parse(service.Address).Equals(IPAddress.Parse(check.Address)))
            && (service.Port == 0 || service.Port == check.Port)),
    ];
}
