using System.Net;
using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Keepalived;

/// <summary>A real_server block, with the defaults of its virtual server filled in.</summary>
internal sealed class KeepalivedRealServer
{
    private RealServer _server;

    public KeepalivedRealServer(Statement block, IPAddress address, int port, KeepalivedPool pool)
    {
        (Block, Inhibit) = (block, pool.Inhibit);
        _server = new RealServer
        {
            Address = address.ToString(),
            Port = port,
            Forwarding = pool.Forwarding.Method,
            Tunnel = pool.Forwarding.Tunnel,
            Weight = pool.Weight,
        };
        var (times, checks) = (new CheckTimes(), new List<(HealthCheck Check, CheckTimes Times, Statement At)>());
        var virtualHost = block.Last("virtualhost")?.Value ?? pool.VirtualHost;
        foreach (var statement in block.Block.Where(s => !Take(s, times)).ToList())
        {
            var own = new CheckTimes();
            if (KeepalivedChecks.Read(statement, own, virtualHost, pool.EffectiveProtocol) is { } check)
                checks.Add((check, own, statement));
        }

        block.Line.Applied($"A real server.");
        foreach (var (_, _, second) in checks.Skip(1))
            second.Line.Warning(second.Words[0].Column,
                $"A real server has only one check, so the first applies. A command check can combine several.");
        if (_server.LowerThreshold > _server.UpperThreshold)
        {
            block.Line.Warning(block.Column,
                $"The kernel refuses a real server whose lthreshold is above its uthreshold. The import drops lthreshold.");
            _server = _server with { LowerThreshold = 0 };
        }

        _server = _server with
        {
            Check = checks is [var first, ..] ? CheckTimes.Apply(first.Check, first.Times, times, pool.Times)
                : new() { Type = CheckType.On },
        };
    }

    public Statement Block { get; }

    public bool Inhibit { get; private set; }

    public bool IsIpv6 => IPAddress.Parse(_server.Address).IsIpv6();

    public bool IsChecked => _server.Check!.Type is not CheckType.On;

    /// <summary>The server in one service of its block; null, with a warning, if it cannot be in that one.</summary>
    public RealServer? In(IpvsServiceKey key)
    {
        if (_server.Forwarding is not ForwardingMethod.Ipip && IsIpv6 != key.Ipv6)
        {
            Block.Line.Warning(Block.Column, WarningKind.AsBefore,
                $"Only TUN can mix IPv4 and IPv6. Like keepalived, the import skips this server.");
            return null;
        }

        var (port, check) = (Port(Block, _server.Port, _server.Forwarding, key), _server.Check!);
        var needsPort = check is { Type: CheckType.Connect or CheckType.Negotiate, Port: null };
        // The checker keeps the port as it was written.
        if (needsPort && _server.Port != 0 && port != _server.Port)
            check = check with { Port = _server.Port };
        if (needsPort && _server.Port == 0)
        {
            Block.Line.Warning(Block.Column,
                $"Neither this server nor its check has a port. The import checks the service's port, or pings.");
            check = key.Port == 0 && CheckServices.Port(check.Service) == 0
                ? check with { Type = CheckType.Ping, Transport = null } : check;
        }

        return _server with { Port = port, Check = check };
    }

    /// <summary>Only NAT changes a packet's port, so keepalived gives other servers the port of the service.</summary>
    public static int Port(Statement at, int port, ForwardingMethod method, IpvsServiceKey key)
    {
        if (method is ForwardingMethod.Masq && port == 0 && key.Port != 0)
            at.Line.Warning(at.Column, $"keepalived forwards to port 0 here. The import uses the service's port.");
        if (method is ForwardingMethod.Masq)
            return port;
        if (port != 0 && port != key.Port && key.Fwmark == 0)
            at.Line.Warning(at.Column, $"Only NAT can change the port. As with keepalived, traffic arrives on the service's port.");
        return key.Port;
    }

    private bool Take(Statement statement, CheckTimes times)
    {
        switch (statement.Name)
        {
            case "weight" when KeepalivedValues.Integer(statement.Value) is null:
                var digits = string.Concat(statement.Value.TakeWhile(char.IsAsciiDigit).Take(4));
                _server = _server with { Weight = (int)(KeepalivedValues.Integer(digits) ?? 0) };
                statement.Line.Warning(statement.Column, $"This is not a number. As in keepalived, the weight is {_server.Weight}.");
                return true;
            case "weight":
                _server = _server with { Weight = statement.Limited(statement.Number(0), 0, 65_535) ?? _server.Weight };
                break;
            case "uthreshold":
                _server = _server with { UpperThreshold = statement.Number(0) ?? _server.UpperThreshold };
                break;
            case "lthreshold":
                _server = _server with { LowerThreshold = statement.Number(0) ?? _server.LowerThreshold };
                break;
            case "lvs_method":
                if (KeepalivedForwarding.Read(statement) is var (method, tunnel))
                    _server = _server with { Forwarding = method, Tunnel = tunnel };
                return true;
            case "inhibit_on_failure":
                Inhibit = statement.IsOn();
                break;
            case "delay_loop" or "connect_timeout" or "retry" or "delay_before_retry":
                times.Take(statement);
                return true;
            case not "virtualhost":
                return false;
        }

        statement.Line.Applied($"A setting of the real server.");
        return true;
    }
}
