using System.Net;
using System.Net.Sockets;
using ClusterPortal.Shared.Formats;
using ClusterPortal.Shared.Ipvs;
using static ClusterPortal.Agent.Host.Cli.IpvsadmValues;

namespace ClusterPortal.Agent.Host.Cli;

/// <summary>
/// One command line, accepted or refused exactly as ipvsadm 1.31 does: the command comes first, and options count in order.
/// </summary>
internal sealed class IpvsadmLine
{
    private readonly HashSet<string> _given = new(StringComparer.Ordinal);
    private IpvsService _service = new() { Key = default, Scheduler = "wlc" };
    private IpvsDestination _server = new() { Key = default, Forwarding = IpvsForwarding.Route };
    private IpvsSyncDaemon _daemon = new() { State = IpvsSyncState.None, Interface = "eth0" };
    private string _schedulerFlags = "";

    /// <param name="program">How the program was called, for messages.</param>
    /// <exception cref="IpvsadmException">ipvsadm refuses it.</exception>
    public static IpvsadmCommand Parse(string program, IReadOnlyList<string> arguments)
    {
        var words = new IpvsadmWords(arguments);
        (string Name, string? Value)? first;
        try
        {
            first = words.Next();
        }
        catch (IpvsadmException)
        {
            first = null;
        }

        if (first is ("help" or "version", _))
            return new IpvsadmCommand(IpvsadmVerb.Other, first.Value.Name);
        return first is var (command, value) && IpvsadmCombinations.OptionsOf(command) is not null
            ? new IpvsadmLine().Read(command, value, words)
            : throw TryHelp(program);
    }

    public static IpvsadmException TryHelp(string program) =>
        new($"Try `{program} -h' or '{program} --help' for more information.", IpvsadmException.Refused);

    private static IpvsadmVerb VerbOf(string command) => command switch
    {
        "add-service" => IpvsadmVerb.AddService,
        "edit-service" => IpvsadmVerb.EditService,
        "delete-service" => IpvsadmVerb.DeleteService,
        "add-server" => IpvsadmVerb.AddServer,
        "edit-server" => IpvsadmVerb.EditServer,
        "delete-server" => IpvsadmVerb.DeleteServer,
        "start-daemon" => IpvsadmVerb.StartDaemon,
        "stop-daemon" => IpvsadmVerb.StopDaemon,
        "clear" => IpvsadmVerb.Clear,
        "list" => IpvsadmVerb.List,
        "zero" => IpvsadmVerb.Zero,
        "set" => IpvsadmVerb.SetTimeouts,
        _ => IpvsadmVerb.Other,
    };

    private static IpvsSyncState StateOf(string command, string state) => state switch
    {
        "master" => IpvsSyncState.Master,
        "backup" => IpvsSyncState.Backup,
        _ => throw new IpvsadmException(
            command == "start-daemon" ? "illegal start-daemon parameter specified" : "illegal start_daemon specified"),
    };

    private static IpvsTimeouts Timeouts(List<string> operands) => operands is [var tcp, var fin, var udp, ..]
        ? new IpvsTimeouts(Seconds(tcp, 0), Seconds(fin, 0), Seconds(udp, 0))
        : throw new IpvsadmException("--set option requires 3 timeout values");

    private IpvsadmCommand Read(string command, string? value, IpvsadmWords words)
    {
        if (value is not null)
            _daemon = _daemon with { State = StateOf(command, value) };
        while (words.Next() is var (option, argument))
        {
            if (option is "help" or "version" || IpvsadmCombinations.OptionsOf(option) is not null)
                throw new IpvsadmException($"invalid option `{words.Current}'");
            Take(option, argument);
        }

        var timeouts = command == "set" ? Timeouts(words.Operands) : null;
        if (words.Operands.ElementAtOrDefault(timeouts is null ? 0 : 3) is { } stray)
            throw new IpvsadmException($"unexpected argument {stray}");
        _service = _service with { Flags = _service.Flags | SchedulerFlags(_schedulerFlags, _service.Scheduler) };
        IpvsadmCombinations.Check(command, _given);
        if (command is "add-service" or "edit-service")
            CheckService();
        if (command is "add-server" or "edit-server")
            FinishServer();
        return new IpvsadmCommand(VerbOf(command), command)
        {
            Key = _service.Key,
            Service = _service,
            Destination = _server,
            Daemon = _daemon,
            Timeouts = timeouts,
            Options = [.. _given],
        };
    }

    private void Take(string option, string? value)
    {
        var kind = option switch
        {
            "tcp-service" or "udp-service" or "sctp-service" or "fwmark-service" => "service-address",
            "gatewaying" or "ipip" or "masquerading" => "forwarding-method",
            _ => option,
        };
        if (kind is not ("sort" or "ipv6") && !_given.Add(kind))
            throw new IpvsadmException($"multiple '{kind}' options specified");
        if (option == "sched-flags")
            _schedulerFlags = value!;
        _service = Service(option, value);
        _server = Server(option, value);
        _daemon = Daemon(option, value);
    }

    private IpvsService Service(string option, string? value) => option switch
    {
        "tcp-service" => At(IpvsProtocol.Tcp, Endpoint(value!, "virtual")),
        "udp-service" => At(IpvsProtocol.Udp, Endpoint(value!, "virtual")),
        "sctp-service" => At(IpvsProtocol.Sctp, Endpoint(value!, "virtual")),
        "fwmark-service" => _service with
        {
            Key = new(IpvsProtocol.Tcp, null, 0, Number(value, 1, uint.MaxValue, $"invalid fwmark value `{value}' specified"),
                Ipv6: false),
        },
        "ipv6" => _service.Key.Fwmark == 0
            ? throw new IpvsadmException("-6 used before -f\n")
            : _service with { Key = _service.Key with { Ipv6 = true }, Netmask = 128 },
        "scheduler" when value!.Length > 0 => _service with { Scheduler = Name(value) },
        "persistent" => _service with
        {
            Flags = _service.Flags | IpvsServiceFlags.Persistent,
            PersistenceTimeout = value is null ? IpvsadmArguments.DefaultPersistence : Seconds(value, 1),
        },
        "netmask" => _service with { Netmask = Netmask(value!, _service.Key.Ipv6) },
        "ops" => _service with { Flags = _service.Flags | IpvsServiceFlags.OnePacket },
        "pe" when value!.Length > 0 => _service with { PersistenceEngine = Name(value) },
        _ => _service,
    };

    private IpvsService At(IpvsProtocol protocol, (IPAddress Address, ushort? Port) at)
    {
        var ipv6 = at.Address.AddressFamily == AddressFamily.InterNetworkV6;
        return _service with { Key = new(protocol, at.Address, at.Port ?? 0, 0, ipv6), Netmask = ipv6 ? 128 : _service.Netmask };
    }

    private IpvsDestination Server(string option, string? value) => option switch
    {
        "real-server" when Endpoint(value!, "real") is var at => _server with { Key = new(at.Address, at.Port ?? _service.Key.Port) },
        "ipip" => _server with { Forwarding = IpvsForwarding.Tunnel },
        "masquerading" => _server with { Forwarding = IpvsForwarding.Masq },
        "weight" => _server with { Weight = Number(value, 0, int.MaxValue, "illegal weight specified") },
        "u-threshold" => _server with { UpperThreshold = Number(value, 0, int.MaxValue, "illegal u_threshold specified") },
        "l-threshold" => _server with { LowerThreshold = Number(value, 0, int.MaxValue, "illegal l_threshold specified") },
        "tun-type" => _server with { TunnelType = TunnelType(value) },
        "tun-port" => _server with { TunnelPort = (ushort)Number(value, 1, 65_535, "illegal tunnel port specified") },
        "tun-csum" => _server with { TunnelChecksum = IpvsTunnelChecksum.Checksum },
        "tun-remcsum" => _server with { TunnelChecksum = IpvsTunnelChecksum.Remote },
        _ => _server,
    };

    private IpvsSyncDaemon Daemon(string option, string? value) => option switch
    {
        "mcast-interface" when value!.Length > 0 => _daemon with { Interface = Name(value) },
        "syncid" => _daemon with { SyncId = (int)Number(value, 0, 255, "illegal syncid specified") },
        "mcast-group" => _daemon with { Group = MulticastGroup(value!) },
        "mcast-port" => _daemon with { Port = (int)Number(value, 1, 65_535, "illegal mcast-port specified") },
        "mcast-ttl" => _daemon with { Ttl = (int)Number(value, 1, 255, "illegal mcast-ttl specified") },
        "sync-maxlen" => _daemon with { MaxLength = (int)Number(value, 1, 65_507, "illegal sync-maxlen specified") },
        _ => _daemon,
    };

    private void CheckService()
    {
        if (_service.Key is { Fwmark: 0, Port: 0 } && !_given.Contains("persistent"))
            throw new IpvsadmException("Zero port specified for non-persistent service");
        if (_service.Key is { Fwmark: 0, Protocol: not IpvsProtocol.Udp } && _given.Contains("ops"))
            throw new IpvsadmException("One-Packet Scheduling is only for UDP virtual services");
    }

    private void FinishServer()
    {
        if (_service.Key.Fwmark == 0 && _server.Forwarding != IpvsForwarding.Masq)
            _server = _server with { Key = _server.Key with { Port = _service.Key.Port } };
        var ipv6 = _server.Key.Address.AddressFamily == AddressFamily.InterNetworkV6;
        if (ipv6 != _service.Key.Ipv6 && _server.Forwarding != IpvsForwarding.Tunnel)
            throw new IpvsadmException("Different address family is allowed only for tunneling servers");
        IpvsadmCombinations.CheckTunnel(_server, _given);
    }
}
