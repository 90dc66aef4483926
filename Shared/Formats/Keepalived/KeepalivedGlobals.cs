using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Keepalived;

/// <summary>The global_defs of one node.</summary>
internal sealed class KeepalivedGlobals
{
    private static readonly string[] Taken =
        ["router_id", "notification_email", "script_user", "lvs_sync_daemon", "lvs_timeouts", "vrrp_version"];

    private readonly List<Statement> _recipients = [];

    public Statement? RouterId { get; private set; }

    /// <value>As user or user:group; null: root.</value>
    public string? ScriptUser { get; private set; }

    public List<string> Mail { get; } = [];

    public int Version { get; private set; } = 2;

    public int DownAdverts { get; private set; } = 3;

    public bool Strict { get; private set; }

    public string DefaultInterface { get; private set; } = "eth0";

    public string VmacPrefix { get; private set; } = "vrrp";

    /// <value>The line that starts the sync daemon, and the instance that it stands in if it has the old form.</value>
    public (Statement Statement, string? Instance)? Daemon { get; set; }

    public List<TimeoutLine> Timeouts { get; } = [];

    public void Read(Statement block)
    {
        block.Line.Applied($"Settings of this node.");
        foreach (var statement in block.Block)
        {
            if (Take(statement))
                statement.Line.Applied($"Settings of this node.");
            else
                KeepalivedDirectives.Other(statement, Taken);
        }
    }

    /// <summary>keepalived mails only where smtp_alert is on. For real servers it is on unless it is turned off.</summary>
    /// <param name="all">The node's statements of all levels.</param>
    public void ReadMail(List<Statement> all)
    {
        var switches = all.FindAll(s => s.Name is "smtp_alert" or "smtp_alert_vrrp" or "smtp_alert_checker");
        var asked = switches.Exists(s => s.IsOn());
        var ofServers = all.Exists(s => s.Name == "smtp_server") && all.Exists(s => s.Name == "real_server")
            && !all.Where(s => s.Name == "global_defs").SelectMany(s => s.Block)
                .Any(s => s.Name is "no_checker_emails" or "smtp_alert" or "smtp_alert_checker");
        foreach (var entry in _recipients)
        {
            if (entry.Words.All(word => word.Text.EndsWith("@firewall.loc", StringComparison.Ordinal)))
                entry.Line.Ignored($"An address from keepalived's sample file. It gets no alerts.");
            else if (asked || ofServers)
                Recipients(entry, asked);
            else
                entry.Line.Ignored($"Without smtp_alert, keepalived sent no mail to this address. It gets no alerts here either.");
        }
    }

    /// <summary><c>lvs_sync_daemon IF [[inst] NAME] [[id] N] [maxlen N] [port N] [ttl N] [group ADDRESS]</c>.</summary>
    public (SyncDaemon Daemon, VrrpInstance? Instance)? SyncDaemon(List<VrrpInstance> instances)
    {
        if (Daemon is not var (statement, name))
            return null;
        var options = KeepalivedOptions.Read(statement, skip: 2, ["inst", "id", "maxlen", "port", "ttl", "group"]);
        var named = name ?? options["inst"] ?? options.Bare.FirstOrDefault();
        var instance = instances.Find(candidate => candidate.Name == named);
        var daemon = new SyncDaemon
        {
            Interface = statement.Value,
            SyncId = Number(options["id"] ?? options.Bare.ElementAtOrDefault(1), 255) ?? instance?.RouterId ?? 0,
            MaxLength = Number(options["maxlen"], 65_507) ?? 0,
            Port = Number(options["port"], 65_535) ?? 0,
            Ttl = Number(options["ttl"], 255) ?? 0,
            Group = KeepalivedValues.Address(options["group"])?.ToString(),
        };
        return (daemon, instance);

        static int? Number(string? text, int most) => KeepalivedValues.Integer(text) is >= 0 and var n && n <= most ? (int)n : null;
    }

    private bool Take(Statement statement)
    {
        Strict |= statement.Name == "vrrp_strict";
        switch (statement.Name)
        {
            case "router_id" or "lvs_id":
                RouterId = statement.Value is [not '$', ..] ? statement : RouterId;
                return true;
            case "notification_email":
                _recipients.AddRange(statement.Entries());
                return true;
            case "script_user":
                ScriptUser = KeepalivedCommands.User(statement, skip: 1) is { Length: > 0 } user ? user : null;
                return true;
            case "lvs_sync_daemon" when KeepalivedValues.IsInterface(statement.Value):
                Daemon ??= (statement, null);
                return true;
            case "lvs_timeouts":
                Timeouts.Add(ReadTimeouts(statement));
                return true;
            case "vrrp_version":
                Version = statement.Number(2, 3) ?? Version;
                return true;
            case "vrrp_down_timer_adverts":
                DownAdverts = statement.Number(1, 100) ?? DownAdverts;
                return true;
            case "default_interface" when KeepalivedValues.IsInterface(statement.Value):
                DefaultInterface = statement.Value;
                return true;
            case "vmac_prefix":
                VmacPrefix = statement.Value;
                return true;
            default:
                return false;
        }
    }

    /// <summary><c>lvs_timeouts [tcp N] [tcpfin N] [udp N]</c>. keepalived skips an invalid value, and takes the others.</summary>
    private static TimeoutLine ReadTimeouts(Statement statement)
    {
        const int mostSeconds = 31 * 86_400; // keepalived's LVS_MAX_TIMEOUT
        var options = KeepalivedOptions.Read(statement, skip: 1, ["tcp", "tcpfin", "udp"]);
        var timeouts = TimeoutLine.Of(statement.Line, Seconds("tcp"), Seconds("tcpfin"), Seconds("udp"));
        options.WarnOfRest(statement);
        return timeouts;

        long Seconds(string name)
        {
            var written = options[name] ?? "0";
            if (KeepalivedValues.Integer(written) is >= 0 and <= mostSeconds and var seconds)
                return seconds;
            statement.Line.Warning(statement.Column, $"\"{written}\" is not a valid value for {name}. The default applies.");
            return 0;
        }
    }

    private void Recipients(Statement entry, bool asked)
    {
        if (asked)
            entry.Line.Applied($"Receives alerts about failovers and failures.");
        else
            entry.Line.Warning(entry.Column,
                $"Without smtp_alert, this address got mail only about real servers. Now it gets all alerts.");
        foreach (var word in entry.Words)
        {
            var address = word.Text.Trim(',', '<', '>');
            if (address.Split('@') is [{ Length: > 0 }, { Length: > 0 }]
                && !address.Any(c => c is ',' or '<' or '>' || char.IsWhiteSpace(c) || char.IsControl(c)))
            {
                Mail.Add(address);
            }
            else
            {
                entry.Line.Warning(word.Column, $"{word.Text} gets no alerts, because the portal needs a full email address.");
            }
        }
    }
}
