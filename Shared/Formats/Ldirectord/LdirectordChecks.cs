using System.Globalization;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Ldirectord;

/// <summary>Makes a health check of a virtual's directives.</summary>
internal static class LdirectordChecks
{
    /// <value>What ldirectord appends to a checkcommand.</value>
    public static readonly string[] Appended = ["{vip}", "{vport}", "{rip}", "{rport}"];

    public static HealthCheck Build(LdirectordVirtual source, LdirectordSettings global)
    {
        var (type, connects) = Type(source);
        var service = Service(source, connects, ref type);
        var method = Method(source);
        // ldirectord cannot connect over UDP, and pings instead.
        if (type is CheckType.Connect && source.Key is { Protocol: IpvsProtocol.Udp, Fwmark: 0 })
        {
            type = CheckType.Ping;
            source.Line.Translated($"A connect check of a UDP service is a ping, as in ldirectord.");
        }
        // Either timeout stands in for the other, and those of the virtual come before the global ones.
        var own = source.Settings;
        var timeout = type is CheckType.Negotiate
            ? own.NegotiateTimeout ?? own.CheckTimeout ?? global.NegotiateTimeout ?? global.CheckTimeout ?? 30
            : own.CheckTimeout ?? own.NegotiateTimeout ?? global.CheckTimeout ?? global.NegotiateTimeout ?? 5;
        var attempts = type is CheckType.Ping ? own.CheckCount ?? global.CheckCount ?? 1 : 1;
        var password = Take(source, "passwd", v => v, _ => $"The login password; the portal never displays it.");
        var secret = Take(source, "secret", v => v, _ => $"The RADIUS secret; the portal never displays it.");
        return AsLdirectordAsks(source, new HealthCheck
        {
            Type = type,
            Service = service,
            ConnectsPerNegotiate = type is CheckType.Negotiate ? connects : 0,
            IntervalMs = (source.Settings.CheckInterval ?? global.CheckInterval ?? 10) * 1_000,
            TimeoutMs = timeout * 1_000,
            FailureCount = Math.Min(1_000, attempts * (own.FailureCount ?? global.FailureCount ?? 1)),
            Port = Port(source),
            Request = Take(source, "request", v => Request(service, v), v => $"Asks for {v}."),
            Receive = Receive(source, method),
            VirtualHost = Take(source, "virtualhost", v => v, v => $"With the host name {v}."),
            Method = method,
            Login = Take(source, "login", v => v, v => $"Signs in as {v}."),
            Password = password,
            Secret = secret,
            Database = Take(source, "database", v => v, v => $"In the database {v}."),
            Command = Command(source, type),
            MaintenanceFolder = source.Settings.MaintenanceFolder ?? global.MaintenanceFolder,
        });
    }

    /// <summary>A real server's own request. It may be a whole URL, and then the check goes where that says.</summary>
    public static HealthCheck ForServer(HealthCheck check, string request, string? receive, SourceLine line)
    {
        check = check with { Request = Request(check.Service, request), Receive = receive is "" || check.Method is "HEAD" ? null : receive ?? check.Receive };
        if (check.Service is not ("http" or "https") || !Uri.TryCreate(check.Request, UriKind.Absolute, out var url)
            || url.Scheme != check.Service)
            return check;
        var address = Addresses.Parse(url.DnsSafeHost);
        if (address is null)
            line.Warning(1, $"The name {url.Host} is not resolved: the real server itself is asked for {url.PathAndQuery}.");
        return check with { Request = url.PathAndQuery, Port = url.Port, Address = address?.ToString() };
    }

    /// <summary>What ldirectord does without being told. It fetches pages with LWP, which follows seven redirects.</summary>
    private static HealthCheck AsLdirectordAsks(LdirectordVirtual source, HealthCheck check) => (check.Service, source.Key) switch
    {
        ("http" or "https", _) => check with { Redirects = 7, OmitHostPort = check.VirtualHost is null ? true : null },
        ("http_proxy", _) => check with { Redirects = 7 },
        ("simpletcp", { Protocol: IpvsProtocol.Udp }) => check with { Transport = CheckTransport.Udp },
        ("simpletcp", _) => check with { HalfClose = true },
        ("dns", { Protocol: IpvsProtocol.Tcp, Fwmark: 0 }) => check with { Transport = CheckTransport.Tcp },
        _ => check,
    };

    /// <summary>ldirectord puts a slash before every request, and takes it off again for other protocols than HTTP.</summary>
    private static string Request(string? service, string value) => service switch
    {
        "http" or "https" => (value.StartsWith('/') || value.Contains("://", StringComparison.Ordinal) ? value : "/" + value)
            .Replace(" ", "%20", StringComparison.Ordinal),
        "dns" or "simpletcp" or "mysql" or "pgsql" or "http_proxy" when value is ['/', _, ..] => value[1..],
        _ => value,
    };

    private static (CheckType Type, int Connects) Type(LdirectordVirtual source)
    {
        if (!source.Values.TryGetValue("checktype", out var given))
            return (CheckType.Negotiate, 0);
        CheckType? type = given.Value.ToLowerInvariant() switch
        {
            "negotiate" => CheckType.Negotiate,
            "connect" => CheckType.Connect,
            "ping" => CheckType.Ping,
            "external" or "external-perl" => CheckType.Command,
            "on" => CheckType.On,
            "off" => CheckType.Off,
            _ => null,
        };
        if (type is { } known)
        {
            if (given.Value.Equals("external-perl", StringComparison.OrdinalIgnoreCase))
                given.Line.Warning(given.Column,
                    $"The script is run as a program, not inside a Perl interpreter: it must be executable by itself.");
            given.Line.Applied($"Check: {known.ToString().ToLowerInvariant()}.");
            return (known, 0);
        }
        if (int.TryParse(given.Value, NumberStyles.None, CultureInfo.InvariantCulture, out var connects) && connects is > 0 and <= 1_000)
        {
            given.Line.Applied($"Check: {connects} connects, then one negotiate.");
            return (CheckType.Negotiate, connects);
        }
        given.Line.Error(given.Column,
            $"There is no check {given.Value}: negotiate, connect, ping, external, external-perl, on, off, or a number of connects.");
        return (CheckType.Connect, 0);
    }

    /// <summary>The protocol that the virtual names, or that ldirectord takes from its port.</summary>
    public static string? ServiceName(LdirectordVirtual source) =>
        source.Value("service")?.ToLowerInvariant() ?? LdirectordDirectives.ServiceOf(source.Key.Port);

    private static string? Service(LdirectordVirtual source, int connects, ref CheckType type)
    {
        var given = source.Values.TryGetValue("service", out var value) ? value : default;
        var name = ServiceName(source);
        if (type is not CheckType.Negotiate)
        {
            given.Line?.Applied($"Used by negotiate checks only.");
            return null;
        }
        if (name is not null && CheckServices.Names.Contains(name, StringComparer.Ordinal))
        {
            given.Line?.Applied($"The check uses the protocol {name}.");
            return name;
        }
        type = name is null or "none" && connects == 0 ? CheckType.On : CheckType.Connect;
        var line = given.Line ?? source.Line;
        if (name is null or "none")
            line.Translated(type is CheckType.On
                ? (Sentence)($"With no service to negotiate, ldirectord counts every server as up, and so does the check on. "
                + $"Use connect to check them.")
                : $"Nothing to negotiate: the check is connect.");
        else if (name is "oracle")
            line.Warning(1, $"Oracle checks are not supported, so this becomes a connect check. Use an external command for more.");
        else
            line.Error(given.Column, $"There is no service {given.Value}: {string.Join(' ', CheckServices.Names)}.");
        return null;
    }

    private static int? Port(LdirectordVirtual source)
    {
        if (!source.Values.TryGetValue("checkport", out var given))
            return null;
        if (ServiceNames.Port(given.Value) is { } port and > 0)
        {
            given.Line.Applied($"The check goes to port {port}.");
            return port;
        }
        given.Line.Error(given.Column, $"{given.Value} is not a valid port.");
        return null;
    }

    private static string? Receive(LdirectordVirtual source, string? method)
    {
        if (!source.Values.TryGetValue("receive", out var given))
            return null;
        if (method is "HEAD")
        {
            given.Line.Warning(given.Column, $"The answer to HEAD has no body to match, so only its status counts.");
            return null;
        }
        try
        {
            _ = CheckPattern.Compile(given.Value);
            given.Line.Applied($"The answer must match {given.Value}.");
        }
        catch (ArgumentException e)
        {
            given.Line.Error(given.Column, $"This is not a valid regular expression: {e.Message}");
        }
        return given.Value;
    }

    private static string? Method(LdirectordVirtual source)
    {
        if (!source.Values.TryGetValue("httpmethod", out var given))
            return null;
        var method = given.Value.ToUpperInvariant();
        if (method is "GET" or "HEAD")
            given.Line.Applied($"By {method}.");
        else
            given.Line.Error(given.Column, $"The method is GET or HEAD, not {given.Value}.");
        return method;
    }

    private static List<string> Command(LdirectordVirtual source, CheckType type)
    {
        if (!source.Values.TryGetValue("checkcommand", out var given))
            return type is CheckType.Command ? ["/bin/true", .. Appended] : [];
        // What ldirectord hands to it.
        List<string> command = [.. Quoting.Command(given.Value), .. Appended];
        if (type is CheckType.Command)
            given.Line.Applied($"Runs {given.Value}; exit code 0 means up.");
        else
            given.Line.Ignored($"Used by external checks only.");
        return type is CheckType.Command ? command : [];
    }

    private static string? Take(LdirectordVirtual source, string directive, Func<string, string> form, Func<string, Sentence> message)
    {
        if (!source.Values.TryGetValue(directive, out var given))
            return null;
        var value = form(given.Value);
        given.Line.Applied(message(value));
        return value;
    }
}
