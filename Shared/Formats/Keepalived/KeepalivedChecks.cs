using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Keepalived;

/// <summary>Reads the checkers of a real_server.</summary>
internal static class KeepalivedChecks
{
    private static readonly string[] Checkers = ["HTTP_GET", "SSL_GET", "TCP_CHECK", "SMTP_CHECK", "DNS_CHECK", "PING_CHECK", "UDP_CHECK", "MISC_CHECK", "BFD_CHECK", "FILE_CHECK"];

    private static readonly string[] Inside =
    [
        "url", "path", "connect_timeout", "misc_timeout", "retry", "nb_get_retry", "connect_port",
            "connect_ip", "misc_path", "misc_dynamic",
        "virtualhost", "name", "type", "delay_loop", "delay_before_retry", "regex", "regex_no_match", "status_code", "digest",
    ];

    /// <summary>Null for what is no check.</summary>
    public static HealthCheck? Read(Statement statement, CheckTimes times, string? virtualHost, IpvsProtocol protocol)
    {
        HealthCheck? check = statement.Name switch
        {
            "TCP_CHECK" =>
                new HealthCheck { Type = CheckType.Connect, Transport = protocol is IpvsProtocol.Udp ? CheckTransport.Tcp : null },
            "PING_CHECK" => new HealthCheck { Type = CheckType.Ping },
            "HTTP_GET" => new HealthCheck { Type = CheckType.Negotiate, Service = "http", VirtualHost = virtualHost },
            "SSL_GET" => new HealthCheck { Type = CheckType.Negotiate, Service = "https", VirtualHost = virtualHost },
            "SMTP_CHECK" => new HealthCheck { Type = CheckType.Negotiate, Service = "smtp" },
            "DNS_CHECK" => new HealthCheck { Type = CheckType.Negotiate, Service = "dns", RecordType = "SOA" },
            "MISC_CHECK" => new HealthCheck { Type = CheckType.Command },
            "UDP_CHECK" => new HealthCheck { Type = CheckType.Ping },
            _ => null,
        };
        if (check is null)
        {
            if (Checkers.Contains(statement.Name, StringComparer.Ordinal))
                statement.Lose(
                    $"{statement.Name} is not supported: the server counts as up unless it has another check. "
                    + $"A command check can replace it.");
            else
                KeepalivedDirectives.Other(statement, [.. Checkers, "weight", "lvs_method", "uthreshold", "lthreshold", "retry"]);
            return null;
        }

        if (check.Service is "http" or "https" ? statement.Find("url") is null
            : check.Type is CheckType.Command && statement.Find("misc_path") is not { Value.Length: > 0 })
        {
            statement.Lose(WarningKind.AsBefore, $"This block is incomplete. Like keepalived, the import skips it.");
            return null;
        }

        if (statement.Name == "UDP_CHECK")
            statement.Line.Warning(statement.Words[0].Column,
                $"The server is only pinged, and its UDP port is not checked. A command check can do that.");
        else
            statement.Line.Applied($"Check: {check.Service ?? check.Type.ToString().ToLowerInvariant()}.");
        // What a url says overrides what its checker says, and the modifiers of a regex may stand before it.
        var lines = statement.Block.Where(s => s.Name is not ("url" or "host")).Concat(First(statement, "host"))
            .Concat(First(statement, "url"));
        foreach (var line in lines.OrderBy(s => s.Name.StartsWith("regex_", StringComparison.Ordinal)).ToList())
            check = (check.Service is "http" or "https" ? KeepalivedUrls.Take(check, line) : null) ?? Take(check, line, times);
        return check is { Type: CheckType.Command, Command.Count: 0 } ? null : KeepalivedUrls.WithValidPattern(check, statement);
    }

    /// <summary>The contents of the first block of this name.</summary>
    private static List<Statement> First(Statement checker, string name)
    {
        var blocks = checker.Block.FindAll(s => s.Name == name);
        foreach (var second in blocks.Skip(1))
            second.Lose($"Only the first {name} of a check is requested. A command check can request several.");
        blocks.FirstOrDefault()?.Line.Applied($"The check's request.");
        return blocks.FirstOrDefault()?.Block ?? [];
    }

    private static HealthCheck Take(HealthCheck check, Statement statement, CheckTimes times)
    {
        var value = statement.Value;
        switch (statement.Name)
        {
            case "name" when check.Service is "dns":
                statement.Line.Applied($"Asks for {value}.");
                return check with { Request = value == "." ? null : value };
            case "type" when check.Service is "dns" && CheckServices.RecordTypes.ContainsKey(value.ToUpperInvariant()):
                statement.Line.Applied($"Asks for records of type {value}; response code 0 means up.");
                return check with { RecordType = value.ToUpperInvariant() };
            case "connect_port" when ServiceNames.Port(value) is { } port and > 0:
                statement.Line.Applied($"The check goes to port {port}.");
                return check with { Port = port };
            case "connect_ip" when KeepalivedValues.Host(value) is { } address:
                statement.Line.Applied($"The check goes to {address}.");
                return check with { Address = address.ToString() };
            case "connect_ip" or "connect_port":
                statement.Invalid();
                return check;
            case "misc_path" when check.Type is CheckType.Command:
                statement.Line.Applied($"Exit code 0 means up.");
                var command = KeepalivedCommands.Read(statement) ?? [];
                return check with { Command = command is [not ['/', ..], ..] ? ["/usr/bin/env", .. command] : command };
            case "misc_dynamic" when check.Type is CheckType.Command:
                statement.Line.Applied($"Exit codes 2 to 255 mean up, with the weight set to the code minus 2.");
                return check with { DynamicWeight = true };
            case "nb_get_retry" when check.Service is not ("http" or "https"):
                KeepalivedDirectives.Unknown(statement, []);
                return check;
            case "connect_timeout" or "misc_timeout" or "retry" or "nb_get_retry" or "delay_loop" or "delay_before_retry":
                times.Take(statement, inChecker: true);
                return check;
            case "user":
                statement.Lose($"The command runs as the agent's user, not as {value}. Put runuser before it to change that.");
                return check;
            case "helo_name" or "sni_name" or "ssl_context" or "regex_min_offset" or "regex_max_offset" or "payload" or "require_reply"
                or "min_reply_length" or "max_reply_length":
            case var name when Inside.Contains(name, StringComparer.Ordinal):
                statement.Lose($"This {statement.Name} is not supported: the check runs without it, so its result may differ.");
                return check;
            default:
                KeepalivedDirectives.Other(statement, Inside);
                return check;
        }
    }
}
