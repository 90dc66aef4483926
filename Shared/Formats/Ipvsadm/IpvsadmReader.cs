using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Ipvsadm;

/// <summary>Reads a file of ipvsadm rules as the table it leaves behind.</summary>
internal sealed class IpvsadmReader
{
    private readonly OrderedDictionary<IpvsServiceKey, ImportedService> _services = [];
    private readonly Func<string, string?> _resolve;

    private IpvsadmReader(Func<string, string?> resolve) => _resolve = resolve;

    public SyncDaemon? Daemon { get; private set; }

    public List<TimeoutLine> Timeouts { get; } = [];

    public IReadOnlyList<ImportedService> Services => [.. _services.Values];

    public static IpvsadmReader Read(IEnumerable<SourceFile> sources, Func<string, string?> resolve)
    {
        var reader = new IpvsadmReader(resolve);
        foreach (var line in sources.SelectMany(s => s.Lines))
        {
            if (Token.Split(Remarks.Cut(line)) is { Count: > 0 } tokens)
                reader.Take(line, tokens);
        }
        return reader;
    }

    /// <summary>One ipvsadm command, with or without the program's name.</summary>
    public void Take(SourceLine line, List<Token> tokens)
    {
        if (tokens is [{ Text: var only }] && only.EndsWith("ipvsadm", StringComparison.Ordinal))
            line.Ignored(NotTaken("list"));
        else if (IpvsadmParser.Parse(tokens, _resolve, new LineComplaints(line)) is { } command)
            Take(line, command);
    }

    private void Take(SourceLine line, IpvsadmCommand command)
    {
        switch (command.Verb)
        {
            case IpvsadmVerb.AddService or IpvsadmVerb.EditService:
                Service(line, command);
                break;
            case IpvsadmVerb.AddServer or IpvsadmVerb.EditServer:
                Server(line, command);
                break;
            case IpvsadmVerb.DeleteService:
                _services.Remove(command.Key);
                line.Applied($"Removes {ImportedService.Name(command.Key)} from what earlier lines declare.");
                break;
            case IpvsadmVerb.DeleteServer:
                _services.GetValueOrDefault(command.Key)?.Servers.Remove(Named(command.Destination!));
                line.Applied($"Removes {IpvsCompiler.Endpoint(command.Destination!.Key)} from what earlier lines declare.");
                break;
            case IpvsadmVerb.StartDaemon:
                Daemon = new SyncDaemon
                {
                    Interface = command.Daemon!.Interface,
                    SyncId = command.Daemon.SyncId,
                    MaxLength = command.Daemon.MaxLength,
                    Group = command.Daemon.Group?.ToString(),
                    Port = command.Daemon.Port,
                    Ttl = command.Daemon.Ttl,
                };
                line.Translated($"Connections are synchronised over {Daemon.Interface} with id {Daemon.SyncId}: master where the group runs, backup elsewhere, whatever state the line names.");
                break;
            case IpvsadmVerb.Clear:
                foreach (var cleared in Services.Where(s => s.Line.File == line.File))
                {
                    _services.Remove(cleared.Key);
                    line.Warning(1, $"Removes {cleared.Shown} from what earlier lines declare.");
                }
                line.Ignored(NotTaken(command.Option));
                break;
            case IpvsadmVerb.SetTimeouts:
                Timeouts.Add(TimeoutLine.Of(line, command.Timeouts!.Tcp, command.Timeouts.TcpFin, command.Timeouts.Udp));
                break;
            default:
                line.Ignored(NotTaken(command.Option));
                break;
        }
    }

    private static Sentence NotTaken(string option) => option switch
    {
        "clear" => $"The table is never cleared: only the differences are applied, so that connections survive.",
        "stop-daemon" => $"The synchronisation daemon stops with the group that declares it.",
        _ => $"--{option} shows or saves a table and declares nothing.",
    };

    private void Service(SourceLine line, IpvsadmCommand command)
    {
        var service = command.Service!;
        var declared = new VirtualService
        {
            Name = "",
            Protocol = command.Key.Protocol,
            Address = command.Key.Address?.ToString(),
            Port = command.Key.Port,
            Fwmark = command.Key.Fwmark == 0 ? null : command.Key.Fwmark,
            Scheduler = service.Scheduler,
            SchedulerFlags = [.. IpvsSchedulers.FlagsText(service.Flags, service.Scheduler).Split(',', StringSplitOptions.RemoveEmptyEntries)],
            OnePacket = service.Flags.HasFlag(IpvsServiceFlags.OnePacket),
            Persistence = service.Flags.HasFlag(IpvsServiceFlags.Persistent)
                ? new Persistence((int)service.PersistenceTimeout, IpvsadmText.MaskText(service), service.PersistenceEngine)
                : null,
        };
        if (_services.TryGetValue(command.Key, out var before))
        {
            if (command.Verb is IpvsadmVerb.AddService)
            {
                line.Warning(1, $"Service already exists: it was added on {before.Line}. As with ipvsadm, the first settings apply.");
                return;
            }
            line.Applied($"Changes {before.Shown} to scheduler {service.Scheduler}.");
            before.Service = declared;
            return;
        }
        _services.Add(command.Key, new ImportedService(command.Key, line, declared));
        line.Applied($"Virtual service {ImportedService.Name(command.Key)}, scheduler {service.Scheduler}.");
    }

    private void Server(SourceLine line, IpvsadmCommand command)
    {
        if (!_services.TryGetValue(command.Key, out var service))
        {
            line.Error(1,
                $"Service not defined: {ImportedService.Name(command.Key)} was not added by an earlier line. Add it with -A first.");
            return;
        }
        var destination = command.Destination!;
        var server = new RealServer
        {
            Address = destination.Key.Address.ToString(),
            Port = destination.Key.Port,
            Forwarding = destination.Forwarding switch { IpvsForwarding.Masq => ForwardingMethod.Masq, IpvsForwarding.Tunnel => ForwardingMethod.Ipip, _ => ForwardingMethod.Gate },
            Tunnel = destination.TunnelType is IpvsTunnelType.Ipip ? null : new Tunnel(destination.TunnelType, destination.TunnelPort, destination.TunnelChecksum),
            Weight = (int)destination.Weight,
            UpperThreshold = destination.UpperThreshold,
            LowerThreshold = destination.LowerThreshold,
        };
        if (service.Servers.TryGetValue(Named(destination), out var before) && command.Verb is IpvsadmVerb.AddServer)
        {
            line.Warning(command.ServerColumn,
                $"Destination already exists: it was added on {before.Line}. As with ipvsadm, the first settings apply.");
            return;
        }
        line.Applied(
            $"Real server {IpvsCompiler.Endpoint(destination.Key)} of {service.Shown}, {Words.Of(server.Forwarding)}, weight "
            + $"{destination.Weight}.");
        if (command.GivenPort is { } given && given != destination.Key.Port)
            line.Warning(command.ServerColumn, $"With {Words.Of(server.Forwarding)} packets keep their port: {given} becomes {destination.Key.Port}, as ipvsadm does.");
        service.Servers[Named(destination)] = new ImportedServer(server, line, command.ServerColumn);
    }

    private static (string Address, int Port) Named(IpvsDestination destination) => (destination.Key.Address.ToString(), destination.Key.Port);

    private sealed class LineComplaints(SourceLine line) : IComplaints
    {
        public void Warn(int column, Sentence what) => line.Warning(column, $"Column {column}: {what}.");

        public void Error(int column, Sentence message) => line.Error(column, message);
    }
}
