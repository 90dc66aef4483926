using System.Net;
using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Keepalived;

/// <summary>What a virtual_server block says of the service and its real servers.</summary>
internal sealed class KeepalivedPool
{
    /// <summary>keepalived's timeout where something needs persistence and the file gives none.</summary>
    private const int DefaultPersistence = 360;

    private static readonly string[] Taken =
    [
        "real_server", "delay_loop", "lvs_sched", "lb_algo", "lvs_method", "lb_kind", "persistence_timeout", "persistence_granularity",
        "persistence_engine", "protocol", "ops", "sorry_server", "sorry_server_lvs_method", "virtualhost", "inhibit_on_failure",
        "connect_timeout", "retry", "ip_family",
    ];

    private readonly Statement _block;
    private readonly List<KeepalivedRealServer> _servers = [];
    private readonly List<string> _flags = [];
    private readonly (IPAddress Address, int Port)? _sorry;
    private readonly Dictionary<string, Statement> _last = new(StringComparer.Ordinal);
    private KeepalivedForwarding? _sorryForwarding;
    private string _scheduler = "wlc";
    private int? _persistence;

    public KeepalivedPool(Statement block, Func<string, string?> resolve)
    {
        _block = block;
        foreach (var statement in block.Block.Where(s => s.Name != "real_server"))
            Take(statement);
        _sorry = block.Find("sorry_server") is { } sorry ? Endpoint(sorry, resolve) : null;
        foreach (var server in block.Block.Where(s => s.Name == "real_server"))
        {
            if (Endpoint(server, resolve) is var (address, port))
                _servers.Add(new KeepalivedRealServer(server, address, port, this));
        }

        Quiescent = _servers.Exists(server => server.Inhibit);
        foreach (var server in _servers.Where(server => Quiescent && server is { Inhibit: false, IsChecked: true }))
        {
            server.Block.Line.Warning(server.Block.Column,
                $"inhibit_on_failure applies to a whole service, so this server too stays in the table with weight 0 when it fails.");
        }
    }

    public int Count => _servers.Count;

    /// <value>Null: the block does not say.</value>
    public IpvsProtocol? Protocol { get; private set; }

    /// <value>A mark has no protocol, and counts as TCP in the topology.</value>
    public IpvsProtocol EffectiveProtocol => _block.Value == "fwmark" ? IpvsProtocol.Tcp : Protocol ?? IpvsProtocol.Udp;

    public KeepalivedForwarding Forwarding { get; private set; } = new(ForwardingMethod.Masq);

    public int Weight { get; private set; } = 1;

    public bool Inhibit => _last.ContainsKey("inhibit_on_failure");

    public string? VirtualHost => _last.GetValueOrDefault("virtualhost")?.Value;

    public CheckTimes Times { get; } = new();

    private bool Quiescent { get; }

    /// <summary>Null if no real server fits that address.</summary>
    /// <param name="persistent">It is persistent even if the block does not say so.</param>
    /// <param name="onlyMarks">The block has no address, so its protocol does not count.</param>
    public ImportedService? Build(IpvsServiceKey key, bool persistent, bool onlyMarks)
    {
        key = key.Fwmark == 0 ? key : key with { Ipv6 = MarkIsIpv6(key) };
        var servers = _servers.Select(s => (Server: s.In(key)!, s.Block)).Where(s => s.Server is not null).ToList();
        if (servers.Count == 0)
            return null;
        // The check that most servers have is the service's; only others are told apart.
        var common = servers.GroupBy(s => s.Server.Check!, SameCheck.Instance).MaxBy(g => g.Count())!.Key;
        var datagrams = onlyMarks || EffectiveProtocol is IpvsProtocol.Udp;
        var service = new ImportedService(key, _block.Line, new VirtualService
        {
            Name = "",
            Protocol = key.Protocol,
            Address = key.Address?.ToString(),
            Port = key.Port,
            Fwmark = key.Fwmark == 0 ? null : key.Fwmark,
            Scheduler = _scheduler,
            SchedulerFlags = [.. _flags.Distinct(StringComparer.Ordinal).Where(flag => IpvsSchedulers.FlagFits(flag, _scheduler))],
            Persistence = Persistence(key.Ipv6, persistent, datagrams),
            OnePacket = Setting("ops", valid: _ => datagrams) is not null,
            Quiescent = Quiescent,
            Fallback = Fallback(key),
            Check = common,
        });
        foreach (var (server, at) in servers)
            service.Add(SameCheck.Instance.Equals(server.Check, common) ? server with { Check = null } : server, at.Line, at.Column);
        return service;
    }

    private static (IPAddress Address, int Port)? Endpoint(Statement statement, Func<string, string?> resolve)
    {
        if (KeepalivedServers.Host(statement.Value, resolve) is { } address && KeepalivedServers.Port(statement.Word(2)) is { } port)
            return (address, port);
        statement.Block.ForEach(s => s.Ignore($"Belongs to a real server that was not understood."));
        statement.Line.Error(statement.Column, $"{statement.Name} is an address and a port: {statement.Name} 192.0.2.10 80.");
        return null;
    }

    /// <summary>The compiler takes the family of a mark from its servers, so a tunnel into the other family cannot be declared.</summary>
    private bool MarkIsIpv6(IpvsServiceKey key)
    {
        var ipv6 = _servers[0].IsIpv6;
        if ((key.Ipv6 || _last.GetValueOrDefault("ip_family")?.Value == "inet6") != ipv6 && (key.Ipv6 || _last.ContainsKey("ip_family")))
            _block.Line.Error(_block.Column, $"A firewall mark whose real servers are all of the other address family is not supported.");
        return ipv6;
    }

    private FallbackServer? Fallback(IpvsServiceKey key)
    {
        if (_sorry is not var (address, port))
            return null;
        var (at, (method, tunnel)) = (_last["sorry_server"], _sorryForwarding ?? Forwarding);
        if (method is not ForwardingMethod.Ipip && address.IsIpv6() != key.Ipv6)
        {
            at.Line.Warning(at.Column, WarningKind.AsBefore,
                $"Only TUN can mix IPv4 and IPv6. Like keepalived, the import skips this server.");
            return null;
        }

        if (tunnel is not null)
            at.Line.Warning(at.Column, $"These options are not supported and are left out: {"type"}.");
        return new FallbackServer(address.ToString(), KeepalivedRealServer.Port(at, port, method, key), method);
    }

    private Persistence? Persistence(bool ipv6, bool persistent, bool datagrams)
    {
        var mask = Setting("persistence_granularity", text => text.Contains('.', StringComparison.Ordinal) != ipv6
            && Addresses.PrefixLength(text, (ipv6 ? IPAddress.IPv6Any : IPAddress.Any).AddressFamily) > 0);
        var timeout = _persistence ?? (persistent || mask is not null ? DefaultPersistence : null);
        var engine = Setting("persistence_engine", text => text == "sip" && datagrams && timeout is not null);
        return timeout is { } seconds ? new Persistence(seconds, mask, engine) : null;
    }

    /// <summary>The value of a setting that fits only some services; null if it is missing or does not fit.</summary>
    private string? Setting(string name, Func<string, bool> valid)
    {
        if (!_last.TryGetValue(name, out var statement) || valid(statement.Value))
            return statement?.Value;
        statement.Lose($"{name} does not fit this service, so it is left out.");
        return null;
    }

    private void Take(Statement statement)
    {
        _last[statement.Name] = statement;
        switch (statement.Name)
        {
            case "lvs_sched" or "lb_algo":
                Scheduler(statement);
                break;
            case var flag when IpvsSchedulers.FlagNames.Contains(flag, StringComparer.Ordinal):
                Flag(statement);
                break;
            case "lvs_method" or "lb_kind":
                Forwarding = KeepalivedForwarding.Read(statement) ?? Forwarding;
                return;
            case "sorry_server_lvs_method":
                _sorryForwarding = KeepalivedForwarding.Read(statement) ?? _sorryForwarding;
                return;
            case "protocol" when statement.Value.ToUpperInvariant() is "TCP" or "UDP" or "SCTP":
                Protocol = Enum.Parse<IpvsProtocol>(statement.Value, ignoreCase: true);
                break;
            case "protocol":
                statement.Invalid();
                return;
            case "persistence_timeout":
                _persistence =
                    statement.Value switch { "" => DefaultPersistence, "0" => _persistence, _ => statement.Number(1, 31 * 86_400) };
                break;
            case "weight":
                Weight = statement.Limited(statement.Number(1), 1, 65_535) ?? Weight;
                break;
            case "delay_loop" or "connect_timeout" or "retry" or "delay_before_retry":
                Times.Take(statement);
                return;
            case var other when !Taken.Contains(other, StringComparer.Ordinal):
                KeepalivedDirectives.Other(statement, Taken);
                return;
        }

        statement.Line.Applied($"A setting of the virtual service.");
    }

    private void Scheduler(Statement statement)
    {
        if (IpvsSchedulers.Names.Contains(statement.Value, StringComparer.Ordinal))
            _scheduler = statement.Value;
        else
            statement.Line.Warning(statement.Column, $"The scheduler {statement.Value} is not supported, so {_scheduler} applies.");
        if (statement.Words.Skip(2).Any(word => IpvsSchedulers.FlagNames.Contains(word.Text, StringComparer.Ordinal)))
            statement.Line.Warning(statement.Words[2].Column, WarningKind.AsBefore,
                $"Like keepalived, the import reads only the first entry of this line.");
    }

    private void Flag(Statement statement)
    {
        if (IpvsSchedulers.FlagFits(statement.Name, _scheduler))
            _flags.Add(statement.Name);
        else
            statement.Lose(WarningKind.AsBefore,
                $"keepalived takes this flag only after the line that names its scheduler. So does the import.");
    }
}
