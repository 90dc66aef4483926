using System.Collections.Frozen;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats.Common;

namespace ClusterPortal.Shared.Formats.Heartbeat;

/// <summary>Every directive of ha.cf (ha.cf(5) and the directive table of the 3.0.6 binary), by what becomes of it.</summary>
internal static class HaCfDirectives
{
    public static readonly FrozenSet<string> Taken = new[]
    {
        "keepalive", "deadtime", "warntime", "initdead", "udpport", "baud", "node", "ping", "ping_group", "auto_failback", "nice_failback", "respawn",
        "crm", "pacemaker", "bcast", "ucast", "ucast6", "mcast", "mcast6", "serial", "ping6", "udp",
    }.ToFrozenSet(StringComparer.Ordinal);

    /// <value>Those that may come several times, each with its own value.</value>
    public static readonly FrozenSet<string> Repeatable = new[]
    {
        "node", "ping", "ping_group", "respawn", "bcast", "ucast", "ucast6", "mcast", "mcast6", "serial", "ping6", "udp",
    }.ToFrozenSet(StringComparer.Ordinal);

    /// <value>Those that are not taken although their loss changes behaviour.</value>
    public static readonly FrozenSet<string> Lost = new[]
    {
        "stonith", "stonith_host", "watchdog", "deadping", "hbaping", "autojoin", "env", "quorum_server",
    }.ToFrozenSet(StringComparer.Ordinal);

    private static readonly Sentence Logging = $"Logging: the agent writes to the journal, and every event is in the portal's history.";
    private static readonly Sentence Wire = $"How heartbeat's packets were packed; packets here have one form, signed with HMAC-SHA-256.";
    private static readonly Sentence Stonith = $"heartbeat's STONITH plug-ins are not used. Declare a fence device with the fence_* agent for the same hardware.";
    private static readonly Sentence Pacemaker = $"For Pacemaker on heartbeat; there is no Pacemaker here.";
    private static readonly Sentence Process = $"For heartbeat's own process; the agent sets its scheduling and locks its memory itself.";

    /// <value>Known directives that have no place here, with the reason.</value>
    public static readonly FrozenDictionary<string, Sentence> NotTaken = new Dictionary<string, Sentence>(StringComparer.Ordinal)
    {
        ["deadping"] = $"Ping nodes time out after deadtime, like cluster nodes.",
        ["hopfudge"] = $"Serial paths connect two nodes and relay nothing, so there are no hops to count.",
        ["autojoin"] = $"Nodes join by enrolment only: each agent is admitted by name with a one-time token.",
        ["hbaping"] = $"Fibre Channel adapters are not pinged.",
        ["apiauth"] = $"Access to heartbeat's client programs; the portal's roles replace it.",
        ["stonith"] = Stonith,
        ["stonith_host"] = Stonith,
        ["watchdog"] = $"No watchdog resets a hung node until you set watchdog in each node's agent.conf.",
        ["crm_daemon_dir"] = Pacemaker,
        ["crmd_spawns_pengine"] = Pacemaker,
        ["record_config_changes"] = Pacemaker,
        ["record_pengine_inputs"] = Pacemaker,
        ["enable_config_writes"] = Pacemaker,
        ["logfile"] = Logging,
        ["debugfile"] = Logging,
        ["logfacility"] = Logging,
        ["use_logd"] = Logging,
        ["conn_logd_time"] = Logging,
        ["debug"] = Logging,
        ["syslogmsgfmt"] = Logging,
        ["log_badpack"] = $"Bad packets are always counted, by kind.",
        ["coredumps"] = $"Core dumps are handled by systemd-coredump.",
        ["coreroot"] = $"Core dumps are handled by systemd-coredump.",
        ["compression"] = Wire,
        ["compression_threshold"] = Wire,
        ["traditional_compression"] = Wire,
        ["msgfmt"] = Wire,
        ["hbgenmethod"] = $"Replay protection needs no generation file: a node is accepted once it echoes a recent packet.",
        ["uuidfrom"] = $"Nodes are known by name and by the key they were enrolled with.",
        ["realtime"] = Process,
        ["rtprio"] = Process,
        ["normalpoll"] = Process,
        ["memreserve"] = Process,
        ["max_rexmit_delay"] = $"Heartbeats repeat their whole state, so nothing is retransmitted.",
        ["use_apphbd"] = $"apphbd is not used: systemd's watchdog and the kernel's lease watch the agent.",
        ["env"] = $"Environment variables for heartbeat's scripts; give a resource its parameters instead.",
        ["cluster"] = $"The cluster's name is chosen at import, and its identity is a UUID.",
        ["quorum_server"] = $"heartbeat's quorum server is not used: choose the quorum policy majority or witness.",
    }.ToFrozenDictionary(StringComparer.Ordinal);

    public static readonly FrozenSet<string> All = Taken.Concat(NotTaken.Keys).ToFrozenSet(StringComparer.Ordinal);

    /// <summary>STONITH parameters hold passwords.</summary>
    public static void HideSecrets(string directive, SourceLine line, List<Token> words)
    {
        var open = directive switch { "stonith_host" => 2, "stonith" => 1, _ => words.Count };
        foreach (var word in words.Skip(open))
            line.Secret(word.Column, word.Text.Length);
    }
}
