using System.Globalization;
using System.Net;
using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Health.Checks.Protocols;

/// <summary>One real server of a virtual service as its checks see it; made once for each revision.</summary>
public sealed class CheckTarget
{
    /// <summary>The servers of a service share one check, and with it one compiled expression.</summary>
    private static readonly ConditionalWeakTable<HealthCheck, Regex> Expressions = [];

    public CheckTarget(VirtualService service, RealServer server)
    {
        Service = service.Name;
        Name = IpvsCompiler.ServerName(service, server);
        Alias = server.Name;
        Check = server.Check ?? service.Check;
        Protocol = Check.Transport switch
        {
            CheckTransport.Tcp => IpvsProtocol.Tcp,
            CheckTransport.Udp => IpvsProtocol.Udp,
            _ => service.Fwmark is null ? service.Protocol : IpvsProtocol.Tcp,
        };
        Statuses = (Check.Statuses is { } statuses ? HttpStatuses.Parse(statuses) : null) ?? HttpStatuses.Success;
        var key = IpvsCompiler.DestinationKey(service, server);
        Server = new IPEndPoint(IPAddress.TryParse(Check.Address, out var other) ? other
            : key.Address, Check.Port ?? (key.Port > 0 ? key.Port : CheckServices.Port(Check.Service)));
        VirtualAddress = service.Fwmark is { } mark ? mark.ToString(CultureInfo.InvariantCulture) : service.Address ?? "";
        VirtualPort = service.Port;
    }

    /// <value>The virtual service's name.</value>
    public string Service { get; }

    /// <value><c>address:port</c>, as in the table.</value>
    public string Name { get; }

    /// <value>The name that the real server was given, if any.</value>
    public string? Alias { get; }

    public HealthCheck Check { get; }

    public IpvsProtocol Protocol { get; }

    /// <value>The firewall mark, where it has no address.</value>
    public string VirtualAddress { get; }

    public int VirtualPort { get; }

    public HttpStatuses Statuses { get; }

    /// <value>Where the check goes.</value>
    public IPEndPoint Server { get; }

    /// <value>The part of the timeout that a conversation may take to connect; null: all of it.</value>
    public int? ConnectTimeoutMs { get; init; }

    /// <value>What the answer must match; null: anything will do.</value>
    public Regex? Receive => Check.Receive is { Length: > 0 } ? Expressions.GetValue(Check, static c => CheckPattern.Compile(c.Receive!)) : null;

    /// <summary>True when nothing that a check's result depends on has changed.</summary>
    public bool Asks(CheckTarget other)
    {
        // Two revisions never share the list of a command, and records compare lists by reference.
        return Check with { Command = other.Check.Command } == other.Check && Check.Command.SequenceEqual(other.Check.Command, StringComparer.Ordinal)
            && Server.Equals(other.Server) && Protocol == other.Protocol && VirtualAddress == other.VirtualAddress && VirtualPort == other.VirtualPort && Alias == other.Alias;
    }
}
