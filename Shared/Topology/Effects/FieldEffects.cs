using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;

namespace ClusterPortal.Shared.Topology.Effects;

/// <summary>
/// Where each field of a virtual service, real server, check and director has an effect. A field that is set elsewhere is refused, or
/// gets a warning if it is stored. A test fails for a field that is missing here.
/// </summary>
internal static class FieldEffects
{
    private static readonly HealthCheck Usual = new();

    private static readonly string[] Web = ["http", "https", "http_proxy"];
    private static readonly string[] Databases = ["mysql", "pgsql"];
    private static readonly string[] Mail = ["smtp", "submission", "pop", "pops", "imap", "imaps"];

    /// <summary>An http check may be redirected to https.</summary>
    private static readonly string[] WithTls = ["http", "https", "smtp", "submission", "pops", "imaps", "ldaps", .. Databases];

    private static readonly string[] WithRequest = [.. Web, "ftp", "nntp", "ldap", "ldaps", "dns", .. Databases, "simpletcp"];
    private static readonly string[] WithResponse = [.. Web, "ftp", .. Mail, "nntp", "ldap", "ldaps", "dns", "sip", "simpletcp"];
    private static readonly string[] WithPassword = [.. Web, "ftp", .. Mail, "nntp", "ldap", "ldaps", .. Databases, "radius"];
    private static readonly string[] PasswordNeedsLogin = [.. Web, .. Mail, "nntp", "radius"];

    public static FieldTable<ServiceUse> Service { get; } = new(
        Always:
        [
            "name", "group", "address", "port", "fwmark", "scheduler", "persistence/timeoutSeconds", "persistence/netmask",
            "persistence/engine", "onePacket", "quiescent", "fallback/address", "fallback/port", "fallback/forwarding", "fallbackCommand",
            "minimumServers", "drainSeconds", "check", "realServers",
        ],
        Rows:
        [
            new("protocol", use => use.Service is { Fwmark: not null, Protocol: not IpvsProtocol.Tcp },
                _ => $"protocol has no effect with fwmark: the firewall rules decide which packets get the mark. Remove it."),
            new("schedulerFlags", use => use.Service.SchedulerFlags.Any(flag => IsUnread(flag, use.Service.Scheduler)),
                _ => $"Only the schedulers sh and mh read flag-1 and flag-2, and none reads flag-3. Remove the flag.")
            { Effect = Effect.OnlyInTable },
            new("fallback", use => use.Service is { Fallback: not null, Check.Type: CheckType.Off },
                _ => $"The fallback is not used while the service's check is off. Remove it, or choose another type of check."),
            new("slowStartSeconds", use => use.Service.SlowStartSeconds > 0 && !HasSlowStart(use.Service.Scheduler),
                use => $"slowStartSeconds has no effect with the scheduler {use.Service.Scheduler}. Remove it, or use wrr."),
            new("slowStartSeconds", use => use.Service is { SlowStartSeconds: > 0, Scheduler: "wlc" or "nq" },
                use => $"The scheduler {use.Service.Scheduler} prefers a server without connections at any weight, "
                    + $"so slow start cannot limit its share of the new ones. Use wrr."),
            new("slowStartSeconds",
                use => use.Service is { SlowStartSeconds: > 0, Scheduler: "sh" or "mh" } && HasSmallWeight(use.Service),
                use => $"With the scheduler {use.Service.Scheduler}, slow start raises a server's weight from 1, "
                    + $"so it has few steps with a weight below 10, and no effect with weight 1. Use weights such as 100.")
            { Effect = Effect.Partial },
            new("clientCheck", use => use is { Service.ClientCheck: not null, Holder.ClientCheck.Type: CheckType.Off },
                use => $"The group {use.Holder!.Name} has turned its client tests off, so this check does not run."),
        ]);

    public static FieldTable<ServerUse> Server { get; } = new(
        Always:
        [
            "name", "address", "port", "forwarding", "tunnel/type", "tunnel/port", "tunnel/checksum", "upperThreshold", "lowerThreshold",
            "check", "selfTest", "drain",
        ],
        Rows:
        [
            new("weight", use => IpvsSchedulers.IgnoresWeights(use.Service.Scheduler) && use.Server.Weight > use.LowestWeight,
                use => $"The scheduler {use.Service.Scheduler} treats all weights above 0 alike. Use wlc or wrr, or equal weights.")
            { Effect = Effect.OnlyInTable },
        ]);

    public static FieldTable<DirectorUse> Director { get; } = new(
        Always:
        [
            "virtualServices", "syncDaemon/interface", "syncDaemon/syncId", "syncDaemon/maxLength", "syncDaemon/group", "syncDaemon/port",
            "syncDaemon/ttl",
        ],
        Rows:
        [
            NeedsService("drift", director => director.Drift is not null),
            NeedsService("conntrack", director => director.Conntrack is not null),
            NeedsService("timeouts", director => director.Timeouts is not null),
            new("conntrack", use => use is { Director.Conntrack: true, Kernel.OneWayService: not null },
                use => $"Behind a stateful firewall, conntrack stops the traffic of {use.Kernel.OneWayService!.Name}, whose replies bypass "
                    + $"the director. Remove conntrack unless masq needs it, and exempt that service from connection tracking.")
            { Code = "conntrack-one-way", Effect = Effect.Partial },
            new("conntrack", use => use is { Director.Conntrack: not null, Kernel.ConntrackDiffers: true },
                _ => $"Another director sets conntrack to the opposite, and a kernel has one value for all services. Use the same value.")
            { Effect = Effect.Partial },
            Longest("tcpSeconds", timeouts => timeouts.TcpSeconds),
            Longest("tcpFinSeconds", timeouts => timeouts.TcpFinSeconds),
            Longest("udpSeconds", timeouts => timeouts.UdpSeconds),
        ]);

    public static FieldTable<CheckUse> Check { get; } = new(
        Always: ["type"],
        Rows:
        [
            NotForClients("intervalMs", check => check.IntervalMs < 1_000),
            NotForClients("failureCount", check => check.FailureCount != Usual.FailureCount),
            NotForClients("recoveryCount", check => check.RecoveryCount != Usual.RecoveryCount),
            NotForClients("retryIntervalMs", check => check.RetryIntervalMs is not null),
            NotForClients("connectsPerNegotiate", check => check.ConnectsPerNegotiate > 0),
            NotForClients("maintenanceFolder", check => check.MaintenanceFolder is not null),
            NotForClients("dynamicWeight", check => check.DynamicWeight is true),

            NotForConditions("intervalMs", check => check.IntervalMs != Usual.IntervalMs),
            NotForConditions("timeoutMs", check => check.TimeoutMs != Usual.TimeoutMs),
            NotForConditions("failureCount", check => check.FailureCount != Usual.FailureCount),
            NotForConditions("recoveryCount", check => check.RecoveryCount != Usual.RecoveryCount),
            NotForConditions("retryIntervalMs", check => check.RetryIntervalMs is not null),
            NotForConditions("connectsPerNegotiate", check => check.ConnectsPerNegotiate > 0),
            NotForConditions("maintenanceFolder", check => check.MaintenanceFolder is not null),
            NotForConditions("dynamicWeight", check => check.DynamicWeight is true),

            WhenRun("intervalMs", check => check.IntervalMs != Usual.IntervalMs),
            WhenRun("timeoutMs", check => check.TimeoutMs != Usual.TimeoutMs),
            WhenRun("failureCount", check => check.FailureCount != Usual.FailureCount),
            WhenRun("recoveryCount", check => check.RecoveryCount != Usual.RecoveryCount),
            WhenRun("retryIntervalMs", check => check.RetryIntervalMs is not null),
            WhenRun("address", check => check.Address is not null),
            Only("port", check => check.Port is not null, use => use.Runs && !use.Pings, "type: negotiate, command, connect (TCP)"),
            Only("service", check => check.Service is not null, use => use.Check.Type is CheckType.Negotiate || use.TakesPortOfProtocol,
                "type: negotiate"),
            Only("connectsPerNegotiate", check => check.ConnectsPerNegotiate > 0, use => use.Check.Type is CheckType.Negotiate,
                "type: negotiate"),
            Only("command", check => check.Command.Count > 0, use => use.Check.Type is CheckType.Command, "type: command"),
            Only("dynamicWeight", check => check.DynamicWeight is true, use => use.Check.Type is CheckType.Command, "type: command"),
            Only("transport", check => check.Transport is not null,
                use => use.Check.Type is CheckType.Connect || use.Speaks(["dns", "sip", "simpletcp"]),
                "type: connect; service: dns, sip, simpletcp"),

            Speaking("request", check => check.Request is not null, WithRequest),
            Speaking("receive", check => check.Receive is not null, WithResponse),
            Speaking("virtualHost", check => check.VirtualHost is not null, [.. WithTls, "http_proxy"]),
            Speaking("verifyCertificate", check => check.VerifyCertificate, WithTls),
            Speaking("login", check => check.Login is not null, [.. WithPassword, "sip"]),
            Speaking("password", check => check.Password is not null, WithPassword),
            Speaking("secret", check => check.Secret is not null, ["radius"]),
            Speaking("database", check => check.Database is not null, Databases),
            Speaking("method", check => check.Method is not null, Web),
            Speaking("statuses", check => check.Statuses is not null, Web),
            Speaking("redirects", check => check.Redirects > 0, Web),
            Speaking("negateReceive", check => check.NegateReceive is true, Web),
            Speaking("omitHostPort", check => check.OmitHostPort is true, ["http", "https"]),
            Speaking("halfClose", check => check.HalfClose is true, ["simpletcp"]),
            Speaking("recordType", check => check.RecordType is not null, ["dns"]),

            Only("password", check => check is { Password: not null, Login: null }, use => !use.Speaks(PasswordNeedsLogin), "login"),
            Only("negateReceive", check => check.NegateReceive is true, use => use.Check.Receive is { Length: > 0 }, "receive"),
            Only("omitHostPort", check => check.OmitHostPort is true, use => use.Check.VirtualHost is null, "virtualHost: null"),
            Only("halfClose", check => check.HalfClose is true, use => use.Check.Transport is not CheckTransport.Udp, "transport: tcp"),
            new("receive", use => use.Check is { Receive: not null, RecordType: not null } && use.Speaks(["dns"]),
                _ => $"With recordType only the response code counts. Remove receive or recordType."),
            Only("receive", check => check is { Receive: not null, Request: null or "" }, use => !use.Speaks(["ftp", "dns"]), "request"),
            new("retryIntervalMs", use => use.Check is { RetryIntervalMs: not null, FailureCount: 1 },
                _ => $"With failureCount 1 a failed check is never retried, so retryIntervalMs has no effect."),
        ]);

    private static bool IsUnread(string flag, string scheduler) =>
        flag is "flag-3" || (flag is "flag-1" or "flag-2" && scheduler is not ("sh" or "mh"));

    private static bool HasSlowStart(string scheduler) => scheduler is "wrr" or "wlc" or "sed" or "nq" or "sh" or "mh";

    /// <summary>A slow start has ten steps, and the agent cannot multiply the weights of a hash to make room for them.</summary>
    private static bool HasSmallWeight(VirtualService service) =>
        service.RealServers.Any(server => server.Weight is > 0 and < 10 && (server.Check ?? service.Check).DynamicWeight is not true);

    private static FieldEffect<DirectorUse> NeedsService(string field, Func<DirectorResource, bool> isSet) => new(field,
        use => isSet(use.Director) && !use.HoldsService,
        _ => $"{field} has no effect while the director holds no virtual service. Add one, or remove the field.");

    private static FieldEffect<DirectorUse> Longest(string field, Func<IdleTimeouts, int?> seconds) => new("timeouts/" + field,
        use => use is { HoldsService: true, Director.Timeouts: { } own } && seconds(own) < seconds(use.Kernel.Timeouts),
        use => $"Another director sets {field} to {seconds(use.Kernel.Timeouts)}. "
            + $"A kernel has one value for all services, and the longest applies. Use the same value in both.");

    private static FieldEffect<CheckUse> NotForClients(string field, Func<HealthCheck, bool> isSet) => new(field,
        use => use.IsClientCheck && isSet(use.Check),
        _ => $"{field} has no effect on a client check, which runs at most once a second and takes no server out. Remove it.");

    private static FieldEffect<CheckUse> NotForConditions(string field, Func<HealthCheck, bool> isSet) => new(field,
        use => use.IsCondition && isSet(use.Check),
        _ => $"{field} has no effect inside a condition's check. Remove it. The condition has intervalMs, timeoutMs, fall and rise.");

    private static FieldEffect<CheckUse> WhenRun(string field, Func<HealthCheck, bool> isSet) =>
        Only(field, isSet, use => use.Runs, "type: negotiate, connect, ping, command");

    /// <param name="needs">The settings with which the field applies, as a topology writes them.</param>
    private static FieldEffect<CheckUse> Only(string field, Func<HealthCheck, bool> isSet, Func<CheckUse, bool> applies, string needs) =>
        new(field, use => isSet(use.Check) && !applies(use), _ => Needs(field, needs));

    private static FieldEffect<CheckUse> Speaking(string field, Func<HealthCheck, bool> isSet, string[] protocols) =>
        new(field, use => isSet(use.Check) && !use.Speaks(protocols), use => Needs(field, Lacking(use.Check, protocols)));

    /// <summary>Advises only what the check does not have yet.</summary>
    private static string Lacking(HealthCheck check, string[] protocols)
    {
        if (protocols.Contains(check.Service, StringComparer.Ordinal))
            return "type: negotiate";
        var services = "service: " + string.Join(", ", protocols);
        return check.Type is CheckType.Negotiate ? services : "type: negotiate; " + services;
    }

    private static Sentence Needs(string field, string settings) =>
        $"{field} has no effect on this check. Remove it, or use it with {settings}.";
}
