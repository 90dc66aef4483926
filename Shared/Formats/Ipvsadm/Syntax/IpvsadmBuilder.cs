using System.Net.Sockets;
using ClusterPortal.Shared.Ipvs;

namespace ClusterPortal.Shared.Formats.Ipvsadm.Syntax;

/// <summary>Makes a command from options. It reads only those that the command takes, and the last of a repeated one.</summary>
internal sealed class IpvsadmBuilder(List<IpvsadmOption> options, IpvsadmValues values, List<IpvsadmFault> faults)
{
    public const string DefaultScheduler = "wlc";

    /// <summary>Null, or incomplete, after a fault.</summary>
    public IpvsadmCommand? Build(IpvsadmOption verb)
    {
        var command = new IpvsadmCommand(verb.Spec.Verb!.Value, verb.Name) { Options = [.. options.Select(o => o.Name)] };
        var services = options.FindAll(o => o.Spec.Slot == IpvsadmTable.Service);
        if (command.Verb is IpvsadmVerb.StartDaemon or IpvsadmVerb.StopDaemon)
            return command with { Daemon = Daemon(verb) };
        if (command.Verb is IpvsadmVerb.SetTimeouts)
            return command with { Timeouts = Timeouts(verb) };
        if (command.Verb is IpvsadmVerb.Clear or IpvsadmVerb.Other
            || (command.Verb is IpvsadmVerb.List or IpvsadmVerb.Zero && !options.Exists(NamesService)))
            return command;
        if (options.Find(o => o.IsOperand) is { } stray)
            faults.Add(new(FaultKind.Stray, stray));
        if (services.Count != 1)
            faults.Add(services is [] ? new(FaultKind.Missing, verb, IpvsadmTable.Service) : new(FaultKind.SecondService, services[1]));
        if (services.Count != 1 || Key(services[0]) is not { } key)
            return null;
        command = command with { Key = key };
        return command.Verb switch
        {
            IpvsadmVerb.AddService or IpvsadmVerb.EditService => command with { Service = Service(key) },
            IpvsadmVerb.DeleteService or IpvsadmVerb.List or IpvsadmVerb.Zero => command,
            _ => Server(command),
        };
    }

    private static bool NamesService(IpvsadmOption option) => option.Name.EndsWith("-service", StringComparison.Ordinal);

    private IpvsadmOption? Option(string name) => options.FindLast(o => o.Name == name);

    private bool Has(string name) => Option(name) is not null;

    private uint? Number(string name) => values.Number(Option(name));

    private IpvsServiceKey? Key(IpvsadmOption option)
    {
        if (option.Name == "fwmark-service")
            return values.Number(option) is { } mark ? new IpvsServiceKey(IpvsProtocol.Tcp, null, 0, mark, Has("ipv6")) : null;
        if (values.Endpoint(option) is not var (address, port))
            return null;
        var protocol = option.Name == "udp-service" ? IpvsProtocol.Udp
            : option.Name == "sctp-service" ? IpvsProtocol.Sctp : IpvsProtocol.Tcp;
        return new IpvsServiceKey(protocol, address, port ?? 0, 0, address.AddressFamily is AddressFamily.InterNetworkV6);
    }

    private IpvsService Service(IpvsServiceKey key)
    {
        var (persistent, scheduler) = (Has("persistent"), values.Name(Option("scheduler")) ?? DefaultScheduler);
        if (Option("ops") is { } ops && key is { Fwmark: 0, Protocol: not IpvsProtocol.Udp })
            faults.Add(new(FaultKind.OnePacketWithoutUdp, ops));
        if (key is { Fwmark: 0, Port: 0 } && !persistent)
            faults.Add(new(FaultKind.ZeroPort, options[0]));
        if (!IpvsSchedulers.Names.Contains(scheduler, StringComparer.Ordinal))
            faults.Add(new(FaultKind.UnknownScheduler, Option("scheduler")!));
        return new IpvsService
        {
            Key = key,
            Scheduler = scheduler,
            Flags = values.SchedulerFlags(Option("sched-flags"), scheduler)
                | (persistent ? IpvsServiceFlags.Persistent : IpvsServiceFlags.None)
                | (Has("ops") ? IpvsServiceFlags.OnePacket : IpvsServiceFlags.None),
            PersistenceTimeout = persistent ? Number("persistent") ?? IpvsadmArguments.DefaultPersistence : 0,
            Netmask = Option("netmask") is { } mask ? values.Netmask(mask, key.Ipv6) : key.Ipv6 ? 128 : uint.MaxValue,
            PersistenceEngine = values.Name(Option("pe")),
        };
    }

    private IpvsadmCommand? Server(IpvsadmCommand command)
    {
        var option = Option("real-server");
        if (option is null)
            faults.Add(new(FaultKind.Missing, options[0], "real-server"));
        if (option is null || values.Endpoint(option) is not var (address, given))
            return null;
        var forwarding = Has("masquerading") ? IpvsForwarding.Masq : Has("ipip") ? IpvsForwarding.Tunnel : IpvsForwarding.Route;
        var deletes = command.Verb is IpvsadmVerb.DeleteServer;
        if (!deletes && address.AddressFamily is AddressFamily.InterNetworkV6 != command.Key.Ipv6
            && forwarding is not IpvsForwarding.Tunnel)
            faults.Add(new(FaultKind.MixedFamilies, option));
        // ipvsadm forces the service's port where packets keep it. A deletion names no forwarding method, so its port counts.
        var port = deletes || forwarding is IpvsForwarding.Masq || command.Key.Fwmark != 0 ? given : null;
        return command with
        {
            ServerColumn = option.ValueColumn,
            GivenPort = given,
            Destination = WithTunnel(new() { Key = new(address, port ?? command.Key.Port), Forwarding = forwarding }) with
            {
                Weight = Number("weight") ?? 1,
                UpperThreshold = Number("u-threshold") ?? 0,
                LowerThreshold = Number("l-threshold") ?? 0,
            },
        };
    }

    private IpvsDestination WithTunnel(IpvsDestination server)
    {
        List<IpvsadmOption> given = [.. IpvsadmLegality.TunnelOptions.Select(Option).OfType<IpvsadmOption>()];
        if (given is [])
            return server;
        if (server.Forwarding is not IpvsForwarding.Tunnel)
            faults.Add(new(FaultKind.TunnelWithoutIpip, given[0]));
        var (type, port) = (values.TunnelType(Option("tun-type")), Number("tun-port"));
        if (type is not null)
            IpvsadmLegality.CheckTunnel(type.Value, given, faults);
        return server with
        {
            TunnelType = type ?? IpvsTunnelType.Ipip,
            TunnelPort = (ushort)(port ?? 0),
            TunnelChecksum = Has("tun-remcsum") ? IpvsTunnelChecksum.Remote
                : Has("tun-csum") ? IpvsTunnelChecksum.Checksum : IpvsTunnelChecksum.None,
        };
    }

    private IpvsSyncDaemon? Daemon(IpvsadmOption verb) => values.State(verb) is not { } state ? null : new()
    {
        State = state,
        Interface = values.Name(Option("mcast-interface")) ?? "eth0", // ipvsadm(8)
        Group = Option("mcast-group") is { } group ? values.MulticastGroup(group) : null,
        SyncId = (int)(Number("syncid") ?? 0),
        MaxLength = (int)(Number("sync-maxlen") ?? 0),
        Port = (int)(Number("mcast-port") ?? 0),
        Ttl = (int)(Number("mcast-ttl") ?? 0),
    };

    private IpvsTimeouts? Timeouts(IpvsadmOption verb)
    {
        if (options.Where(o => o.IsOperand).Select(o => values.Number(o) ?? 0).ToList() is [var tcp, var fin, var udp])
            return new IpvsTimeouts(tcp, fin, udp);
        faults.Add(new(FaultKind.TimeoutCount, verb));
        return null;
    }
}
