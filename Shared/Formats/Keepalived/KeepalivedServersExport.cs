using System.Globalization;
using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Keepalived;

/// <summary>virtual_server blocks of keepalived.conf.</summary>
internal static class KeepalivedServersExport
{
    public static void Write(FileWriter file, VirtualService service)
    {
        file.UnsaidWhen(service.RealServers.Count == 0,
            $"keepalived refuses a service without real servers, so {service.Name} is left out.");
        if (service.RealServers.Count == 0)
            return;
        file.UnsaidWhen(service.FallbackCommand is not null, $"The check of {service.Name} will differ in: {"fallbackCommand"}.");
        var key = IpvsCompiler.Key(service);
        file.Line($"\nvirtual_server {(service.Fwmark is { } mark ? $"fwmark {mark}" : $"{key.Address} {key.Port}")} {{");
        file.Line($"    delay_loop {Seconds(service.Check.IntervalMs)}");
        file.Line($"    lvs_sched {string.Join("\n    ", [service.Scheduler, .. service.SchedulerFlags])}");
        var common = Method(service.RealServers[0]);
        file.Line($"    lvs_method {common}");
        if (service.Fwmark is null)
            file.Line($"    protocol {service.Protocol.ToString().ToUpperInvariant()}");
        if (service.Persistence is { } persistence)
        {
            file.Line($"    persistence_timeout {persistence.TimeoutSeconds}");
            Option(file, "persistence_granularity", persistence.Netmask);
            Option(file, "persistence_engine", persistence.Engine);
        }

        if (service.OnePacket)
            file.Line("    ops");
        if (service.Quiescent)
            file.Line("    inhibit_on_failure");
        if (service.Fallback is { } fallback)
        {
            file.Line($"    sorry_server {Endpoint(service, IpvsCompiler.FallbackKey(service, fallback), fallback.Forwarding)}");
            var method = Method(new RealServer { Address = fallback.Address, Forwarding = fallback.Forwarding });
            Option(file, "sorry_server_lvs_method", method == common ? null : method);
        }

        foreach (var server in service.RealServers)
            Server(file, service, server, common);
        file.Line("}");
    }

    /// <summary>With decimals where there are some.</summary>
    public static string Seconds(int milliseconds) => (milliseconds / 1_000.0).ToString("0.###", CultureInfo.InvariantCulture);

    private static void Server(FileWriter file, VirtualService service, RealServer server, string common)
    {
        file.Line($"    real_server {Endpoint(service, IpvsCompiler.DestinationKey(service, server), server.Forwarding)} {{");
        file.Line(string.Create(CultureInfo.InvariantCulture, $"        weight {(server.Drain ? 0 : server.Weight)}"));
        if (Method(server) != common)
            file.Line($"        lvs_method {Method(server)}");
        if (server.UpperThreshold > 0)
            file.Line($"        uthreshold {server.UpperThreshold}");
        if (server.LowerThreshold > 0)
            file.Line($"        lthreshold {server.LowerThreshold}");
        Check(file, service, server, server.Check ?? service.Check);
        file.Line("    }");
    }

    private static void Check(FileWriter file, VirtualService service, RealServer server, HealthCheck check)
    {
        var (name, lines) = (check.Type, check.Service) switch
        {
            (CheckType.On, _) => ("", Array.Empty<string?>()),
            (CheckType.Ping, _) => ("PING_CHECK", []),
            (CheckType.Command, _) =>
                ("MISC_CHECK", [$"misc_path {KeepalivedQuoting.Command(check.Command.Select(w => Filled(w, service, server)))}"]),
            (CheckType.Negotiate, "http" or "https") => (check.Service == "http" ? "HTTP_GET" : "SSL_GET", Url(file, check)),
            (CheckType.Negotiate, "smtp") => ("SMTP_CHECK", []),
            (CheckType.Negotiate, "dns") =>
                ("DNS_CHECK", [check.Request is null ? null : "name " + file.Word(check.Request), "type " + RecordType(check)]),
            _ => ("TCP_CHECK", []),
        };
        file.UnsaidWhen(check.Type is CheckType.Off,
            $"The check of {service.Name} is off, and keepalived would use its servers: leave it out where that matters.");
        file.UnsaidWhen(name == "TCP_CHECK" && check.Type is CheckType.Negotiate,
            $"keepalived has no {check.Service} check: the servers of {service.Name} get a connect check.");
        file.UnsaidWhen(check.RecoveryCount > 1
            || check.Login is not null, $"The recovery count and the login of {service.Name}'s check.");
        file.UnsaidWhen(check.Redirects > 0, $"The check of {service.Name} will differ in: {"redirects"}.");
        file.UnsaidWhen(check.OmitHostPort is true && check.VirtualHost is null,
            $"The check of {service.Name} will differ in: {"omitHostPort"}.");
        file.UnsaidWhen(name == "DNS_CHECK" && check.RecordType != RecordType(check),
            $"The check of {service.Name} will differ in: {"recordType"}.");
        file.UnsaidWhen(name == "DNS_CHECK" && check.Transport is CheckTransport.Tcp,
            $"The check of {service.Name} will differ in: {"transport"}.");
        if (name.Length == 0)
            return;
        file.Line($"        {name} {{");
        foreach (var line in lines.Concat(Options(service, check)).OfType<string>())
            file.Line("            " + line);
        file.Line(name == "MISC_CHECK"
            ? $"            misc_timeout {Seconds((check.TimeoutMs + 999) / 1_000 * 1_000)}"
            : $"            connect_timeout {Seconds(check.TimeoutMs)}");
        if (CheckPort(service, server, check) is { } port)
            file.Line(string.Create(CultureInfo.InvariantCulture, $"            connect_port {port}"));
        file.Line(string.Create(CultureInfo.InvariantCulture, $"            retry {check.FailureCount - 1}"));
        file.Line("        }");
    }

    private static string?[] Options(VirtualService service, HealthCheck check) =>
    [
        check.DynamicWeight is true ? "misc_dynamic" : null,
        check is { Address: { } address, Type: not CheckType.Command } ? "connect_ip " + address : null,
        check.IntervalMs != service.Check.IntervalMs ? "delay_loop " + Seconds(check.IntervalMs) : null,
        check.FailureCount > 1 ? "delay_before_retry " + Seconds(check.RetryIntervalMs ?? check.IntervalMs) : null,
    ];

    private static string RecordType(HealthCheck check) =>
        check.RecordType switch { null => "A", "PTR" or "SRV" => "SOA", var type => type };

    /// <summary>keepalived passes no arguments of its own.</summary>
    private static string Filled(string word, VirtualService service, RealServer server)
    {
        var (key, real) = (IpvsCompiler.Key(service), IpvsCompiler.DestinationKey(service, server));
        return word.Replace("{vip}", key.Address?.ToString()
            ?? key.Fwmark.ToString(CultureInfo.InvariantCulture), StringComparison.Ordinal)
            .Replace("{vport}", key.Port.ToString(CultureInfo.InvariantCulture), StringComparison.Ordinal)
            .Replace("{rip}", (server.Check ?? service.Check).Address ?? real.Address.ToString(), StringComparison.Ordinal)
            .Replace("{rport}", real.Port.ToString(CultureInfo.InvariantCulture), StringComparison.Ordinal);
    }

    private static string?[] Url(FileWriter file, HealthCheck check) =>
    [
        "url {",
        "    path " + file.Word(
            (check.Request is ['/', ..] ? check.Request : "/" + check.Request).Replace("\"", "%22", StringComparison.Ordinal)),
        check.VirtualHost is { Length: > 0 } host ? $"    virtualhost {file.Word(host)}" : null,
        check.Receive is { Length: > 0 } pattern ? $"    regex {KeepalivedQuoting.Escaped(pattern)}" : null,
        check is { NegateReceive: true, Receive.Length: > 0 } ? "    regex_no_match" : null,
        check.Statuses is null ? null : $"    status_code {check.Statuses}",
        "}",
    ];

    private static void Option(FileWriter file, string name, string? value)
    {
        if (value is not null)
            file.Line($"    {name} {value}");
    }

    /// <summary>Behind a firewall mark, keepalived accepts a port only with NAT.</summary>
    private static string Endpoint(VirtualService service, IpvsDestinationKey key, ForwardingMethod method) => string.Create(
        CultureInfo.InvariantCulture, $"{key.Address} {(service.Fwmark is null || method is ForwardingMethod.Masq ? key.Port : 0)}");

    /// <summary>Null where the check has no port, or where it is that of the real_server line.</summary>
    private static int? CheckPort(VirtualService service, RealServer server, HealthCheck check) =>
        check.Type is CheckType.Command or CheckType.Ping ? null : check.Port ?? IpvsCompiler.DestinationKey(service, server).Port switch
        {
            0 => CheckServices.Port(check.Service) is > 0 and var usual ? usual : null,
            var own => service.Fwmark is not null && server.Forwarding is not ForwardingMethod.Masq ? own : null,
        };

    private static string Method(RealServer server) => server switch
    {
        { Forwarding: ForwardingMethod.Masq } => "NAT",
        { Forwarding: ForwardingMethod.Gate } => "DR",
        { Tunnel: { Type: not IpvsTunnelType.Ipip } tunnel } => $"TUN type {tunnel.Type.ToString().ToLowerInvariant()}{(tunnel.Type is IpvsTunnelType.Gue ? $" port {tunnel.Port}" : "")}{Checksum(tunnel)}",
        _ => "TUN",
    };

    private static string Checksum(Tunnel tunnel) =>
        tunnel.Checksum switch { IpvsTunnelChecksum.Checksum => " csum", IpvsTunnelChecksum.Remote => " remcsum", _ => " nocsum" };
}
