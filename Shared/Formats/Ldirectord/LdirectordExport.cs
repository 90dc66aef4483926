using System.Globalization;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Ldirectord;

/// <summary>ldirectord.cf, as ldirectord 4.12 reads it.</summary>
internal static class LdirectordExport
{
    public static ExportedFile Write(ClusterTopology topology)
    {
        var file = new FileWriter();
        if (topology.Alerts.Mail.Count > 0)
            file.Line($"emailalert = \"{string.Join(", ", topology.Alerts.Mail)}\"");
        if (topology.VirtualServices.Select(s => s.Check.MaintenanceFolder).FirstOrDefault(f => f is not null) is { } folder)
            Directive(file, "", "maintenancedir", folder);
        // Only then does each virtual keep its own checkinterval.
        if (topology.VirtualServices.Count > 0)
            file.Line("fork = yes");
        foreach (var service in topology.VirtualServices)
        {
            if (service.Protocol is IpvsProtocol.Sctp)
            {
                file.Unsaid($"{service.Name} is left out: ldirectord supports only tcp, udp and firewall marks.");
                continue;
            }

            file.Line();
            Service(file, service);
        }

        file.UnsaidWhen(IdleTimeouts.Of(topology) != IdleTimeouts.None, $"The idle timeouts: run ipvsadm --set at boot.");
        return file.File("ldirectord.cf");
    }

    private static void Service(FileWriter file, VirtualService service)
    {
        var key = IpvsCompiler.Key(service);
        var six = key.Ipv6 ? "6" : "";
        file.Line($"virtual{six} = {(service.Fwmark is { } mark ? Text(mark) : IpvsCompiler.Endpoint(new IpvsDestinationKey(key.Address!, key.Port)))}");
        void Say(string directive, string? value) => Directive(file, "\t", directive, value);
        Say("servicename", service.Name);
        Say("protocol", service.Fwmark is not null ? "fwm" : service.Protocol.ToString().ToLowerInvariant());
        Say("scheduler", service.Scheduler);
        Say("schedflags", service.SchedulerFlags.Count > 0 ? string.Join(',', service.SchedulerFlags) : null);
        Say("persistent", service.Persistence is { } persistence ? Text(persistence.TimeoutSeconds) : null);
        Say("netmask", service.Persistence?.Netmask);
        Say("ops", service.OnePacket ? "yes" : null);
        Say("quiescent", service.Quiescent ? "yes" : "no");
        Say("fallback" + six, service.Fallback is { } fallback ? $"{IpvsCompiler.Endpoint(IpvsCompiler.FallbackKey(service, fallback))} {Word(fallback.Forwarding)}" : null);
        Say("fallbackcommand", service.FallbackCommand is { } command ? string.Join(' ', command.Select(ShellWord)) : null);
        foreach (var server in service.RealServers)
        {
            if (server.Address.Contains(':', StringComparison.Ordinal) == key.Ipv6)
                Say("real" + six, Server(file, service, server));
            else
                file.Unsaid($"{server.Address} of {service.Name} is left out: ldirectord does not mix IPv4 and IPv6.");
        }

        Check(Say, file, service);
        file.UnsaidWhen(service.Persistence?.Engine is not null, $"The persistence engine of {service.Name}.");
        file.UnsaidWhen(service.RealServers.Any(r => r.Tunnel is not null), $"Tunnels of {service.Name} other than ipip.");
        file.UnsaidWhen(service.RealServers.Any(r => r.Drain), $"Real servers of {service.Name} that are drained: they are written with weight 0.");
    }

    private static string Server(FileWriter file, VirtualService service, RealServer server)
    {
        var words = new List<string> { IpvsCompiler.ServerName(service, server), Word(server.Forwarding), Text(server.Drain ? 0 : server.Weight) };
        // ldirectord takes a request only together with an answer.
        if (server.Check is { Request: { } request } check)
            words.Add($"\"{Request(check, request)}\", \"{Pattern(check.NegateReceive is true ? null : check.Receive)}\"");
        if (server.LowerThreshold > 0)
            words.Add($"l:{server.LowerThreshold}");
        if (server.UpperThreshold > 0)
            words.Add($"u:{server.UpperThreshold}");
        file.UnsaidWhen(server.Check is { } own && own with { Request = null, Receive = null, Command = [] } != service.Check with { Request = null, Receive = null, Command = [] },
            $"The check of {IpvsCompiler.ServerName(service, server)} alone: only its request and what it must answer can differ from the service's.");
        return string.Join(' ', words);
    }

    private static void Check(Action<string, string?> say, FileWriter file, VirtualService service)
    {
        var check = service.Check;
        say("checktype", check.Type switch
        {
            CheckType.Negotiate when check.ConnectsPerNegotiate > 0 => Text(check.ConnectsPerNegotiate),
            CheckType.Command => "external",
            _ => check.Type.ToString().ToLowerInvariant(),
        });
        say("service", check.Service);
        say(check.Type is CheckType.Negotiate ? "negotiatetimeout" : "checktimeout", Seconds(file, service, check.TimeoutMs));
        say("checkinterval", Seconds(file, service, check.IntervalMs));
        say("failurecount", Text(check.FailureCount));
        say("checkport", check.Port is { } port ? Text(port) : null);
        say("request", Quoted(Request(check, check.Request)));
        say("receive", check.NegateReceive is true ? null : Quoted(Pattern(check.Receive)));
        say("virtualhost", check.VirtualHost);
        say("httpmethod", check.Method);
        say("login", Quoted(check.Login));
        say("passwd", check.Password is null ? null : Quoted(FileWriter.Secret));
        say("secret", check.Secret is null ? null : Quoted(FileWriter.Secret));
        say("database", Quoted(check.Database));
        say("checkcommand", check.Command.Count > 0 ? Quoted(string.Join(' ', Program(check.Command))) : null);
        file.UnsaidWhen(Program(check.Command).Any(w => w.StartsWith('{')), $"The order of arguments of {service.Name}'s check: ldirectord appends the virtual and the real server.");
        file.UnsaidWhen((check.Password ?? check.Secret) is not null,
            $"The password of {service.Name}'s check is never exported: add it to the file.");
        file.UnsaidWhen(Program(check.Command).Skip(1).Any(),
            $"The arguments of {service.Name}'s check: ldirectord runs a program without any. Put the command into a script.");
        file.UnsaidWhen(check.RecoveryCount > 1, $"The recovery count of {service.Name}: one success brings a server back.");
        file.UnsaidWhen(check.VerifyCertificate, $"The certificate of {service.Name}'s servers: ldirectord does not verify it.");
        if (Unsayable(service) is { Count: > 0 } options)
            file.Unsaid($"The check of {service.Name} will differ in: {string.Join(", ", options)}.");
    }

    /// <summary>Options that ldirectord lacks, or has fixed at another value.</summary>
    private static List<string> Unsayable(VirtualService service)
    {
        var check = service.Check;
        var own = service is { Fwmark: null, Protocol: IpvsProtocol.Udp } ? CheckTransport.Udp : CheckTransport.Tcp;
        var used = check.Transport ?? check.Service switch { "dns" => CheckTransport.Udp, "simpletcp" => CheckTransport.Tcp, _ => own };
        (string Name, bool Differs)[] options =
        [
            ("address", check.Address is not null),
            ("retryIntervalMs", check.RetryIntervalMs is not null),
            ("statuses", check.Statuses is not null),
            ("negateReceive", check.NegateReceive is true),
            ("recordType", check.RecordType is not null),
            ("dynamicWeight", check.DynamicWeight is true),
            ("redirects", check.Service is "http" or "https" or "http_proxy" && check.Redirects is not > 0),
            ("halfClose", check.Service is "simpletcp" && used is CheckTransport.Tcp && check.HalfClose is not true),
            ("transport", used != (check.Service is "dns" && service.Fwmark is not null ? CheckTransport.Udp : own)),
        ];
        return [.. options.Where(o => o.Differs).Select(o => o.Name)];
    }

    /// <summary>Without the arguments that ldirectord appends by itself.</summary>
    private static IEnumerable<string> Program(IReadOnlyList<string> command) =>
        command.TakeLast(4).SequenceEqual(LdirectordChecks.Appended, StringComparer.Ordinal) ? command.SkipLast(4) : command;

    private static string Seconds(FileWriter file, VirtualService service, int milliseconds)
    {
        file.UnsaidWhen(milliseconds % 1_000 != 0, $"Times of {service.Name}'s check are rounded up to whole seconds.");
        return Text((milliseconds + 999) / 1_000);
    }

    /// <summary>ldirectord has no escapes: # begins a comment even between quotes.</summary>
    private static void Directive(FileWriter file, string indent, string directive, string? value)
    {
        if (value is not null && value.Any(c => c == '#' || char.IsControl(c)))
            file.Unsaid($"A value of {directive} is left out: ldirectord.cf cannot hold # or a line break.");
        else if (value is not null)
            file.Line($"{indent}{directive} = {value}");
    }

    private static string? Request(HealthCheck check, string? request) => check.Service switch
    {
        "http" or "https" or "http_proxy" =>
            request?.Replace("#", "%23", StringComparison.Ordinal).Replace("\"", "%22", StringComparison.Ordinal),
        "simpletcp" => request?.Replace("\n", @"\n", StringComparison.Ordinal),
        _ => request,
    };

    /// <summary>A regular expression can name a character by its code.</summary>
    private static string? Pattern(string? pattern)
    {
        var text = new System.Text.StringBuilder();
        var escaped = false;
        foreach (var c in pattern ?? "")
        {
            text.Append(c is '#' or '"' || char.IsControl(c) ? $"{(escaped ? "" : "\\")}x{(int)c:x2}" : c.ToString());
            escaped = c == '\\' && !escaped;
        }
        return pattern is null ? null : text.ToString();
    }

    private static string ShellWord(string word) =>
        word.Length > 0 && word.All(c => char.IsAsciiLetterOrDigit(c) || c is '/' or '.' or '-' or '_' or '=' or ':')
        ? word
        : $"'{word.Replace("'", @"'\''", StringComparison.Ordinal)}'";

    private static string? Quoted(string? text) => string.IsNullOrEmpty(text) ? null : $"\"{text}\"";

    private static string Text(long number) => number.ToString(CultureInfo.InvariantCulture);

    private static string Word(ForwardingMethod method) => method.ToString().ToLowerInvariant();
}
