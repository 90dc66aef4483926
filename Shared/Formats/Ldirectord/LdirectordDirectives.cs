using System.Collections.Frozen;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Formats.Ldirectord;

/// <summary>Every directive of ldirectord.cf (the parser of ldirectord 4.12.0), by where it may stand and what becomes of it.</summary>
internal static class LdirectordDirectives
{
    /// <value>Taken in either place; the one of a virtual overrides.</value>
    public static readonly FrozenSet<string> Either = new[]
    {
        "checktimeout", "negotiatetimeout", "checkinterval", "failurecount", "fallback", "fallback6", "emailalert", "quiescent", "maintenancedir", "fallbackcommand",
        "checkcount",
    }.ToFrozenSet(StringComparer.Ordinal);

    /// <value>Taken under a virtual only.</value>
    public static readonly FrozenSet<string> VirtualOnly = new[]
    {
        "real", "real6", "checktype", "service", "checkcommand", "checkport", "request", "receive", "httpmethod", "virtualhost", "login", "passwd", "database", "secret",
        "scheduler", "schedflags", "persistent", "netmask", "protocol", "ops", "servicename",
    }.ToFrozenSet(StringComparer.Ordinal);

    private static readonly Sentence Mail = $"The sender and the mail server are settings of the portal (Mail:From, Mail:Server), once for all clusters.";

    /// <value>Known directives that have no place here, with the reason.</value>
    public static readonly FrozenDictionary<string, Sentence> NotTaken = new Dictionary<string, Sentence>(StringComparer.Ordinal)
    {
        ["autoreload"] = $"Changes reach the agents as revisions, the moment they are saved: nothing is reloaded.",
        ["callback"] = $"There is no file to copy to the peer: every agent gets the same revision from the portal.",
        ["cleanstop"] = $"Stopping the agent does not clear the table. Services move with their group.",
        ["comment"] = $"A comment for alert emails; the topology has names and a description.",
        ["emailalertfrom"] = Mail,
        ["emailalertfreq"] = $"A failure is reported once and not repeated; the dashboard shows what is down.",
        ["emailalertstatus"] = $"An email reports each server that fails or recovers. Agent starts and stops are events, not emails.",
        ["smtp"] = Mail,
        ["execute"] = $"All virtual services are in one topology; import that instance's file too.",
        ["fork"] = $"Checks always run in parallel.",
        ["load"] = $"Not used by ldirectord either.",
        ["logfile"] = $"Logging: the agent writes to the journal, and every event is in the portal's history.",
        ["monitorfile"] = $"Check results are in the portal's history, with their times.",
        ["readdquiescent"] = $"The agent always restores a quiescent server that was deleted from the table.",
        ["supervised"] = $"systemd runs the agent.",
    }.ToFrozenDictionary(StringComparer.Ordinal);

    /// <value>Those that are not taken although their loss changes behaviour.</value>
    public static readonly FrozenSet<string> Lost =
        new[] { "callback", "emailalertfrom", "emailalertfreq", "smtp", "execute", "monitorfile" }
        .ToFrozenSet(StringComparer.Ordinal);

    /// <value>ldirectord itself refuses these.</value>
    public static readonly FrozenSet<string> Obsolete = new[] { "connecttimeout", "timeout" }.ToFrozenSet(StringComparer.Ordinal);

    public static readonly FrozenSet<string> All =
        Either.Concat(VirtualOnly).Concat(NotTaken.Keys).Concat(["virtual", "virtual6"]).ToFrozenSet(StringComparer.Ordinal);

    /// <summary>Services that negotiate by default, by the virtual's port (ldirectord(8): service).</summary>
    public static string? ServiceOf(int port) => port switch
    {
        21 => "ftp",
        25 => "smtp",
        53 => "dns",
        80 => "http",
        110 => "pop",
        119 => "nntp",
        143 => "imap",
        389 => "ldap",
        443 => "https",
        587 => "submission",
        636 => "ldaps",
        993 => "imaps",
        995 => "pops",
        1521 => "oracle",
        1812 => "radius",
        3128 => "http_proxy",
        3306 => "mysql",
        5060 => "sip",
        5432 => "pgsql",
        _ => null,
    };
}
