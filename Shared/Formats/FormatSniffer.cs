using System.Buffers;
using System.Collections.Frozen;
using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Formats.Heartbeat;
using ClusterPortal.Shared.Formats.Ldirectord;
using ClusterPortal.Shared.Formats.Pacemaker.Pcs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats;

/// <summary>Tells a file's format from its content. Each line votes; the name only decides when the content does not.</summary>
internal static class FormatSniffer
{
    private static readonly SearchValues<char> ShellCharacters = SearchValues.Create("$;&|>\\\"");

    private const int LinesAsked = 2_000;

    private static readonly FrozenSet<string> Keepalived = Set("global_defs vrrp_instance vrrp_sync_group vrrp_script virtual_server "
        + "virtual_server_group real_server vrrp_track_process vrrp_track_file track_file static_ipaddress static_routes "
            + "virtual_router_id "
        + "virtual_ipaddress bfd_instance include includer includem includew includeb includea");

    private static readonly FrozenSet<string> Corosync = Set("totem nodelist quorum logging amf aisexec");
    private static readonly FrozenSet<string> Crm =
        Set("primitive rsc_defaults op_defaults colocation collocation rsc_template fencing_topology");
    private static readonly FrozenSet<string> CrmWithValues = Set("property node location order clone ms master");

    private static readonly FrozenSet<string> Shell = Set("ifconfig ip echo sysctl modprobe route iptables for case if sudo service "
        + "systemctl yum apt apt-get dnf function export source . arping");

    public static FormatKind Of(SourceFile file)
    {
        var statements = file.Statements.Take(LinesAsked).ToList();
        var named = FormatKinds.Of(file.Name);
        if (statements.Count == 0)
            return PcsFiles.Recognises(file) ? FormatKind.Pcs : named;
        if (statements[0].StartsWith('<') && statements.Exists(s => HasAny(s, "<cib", "<configuration", "<resources", "<primitive")))
            return FormatKind.Cib;
        if (PcsFiles.Recognises(file))
            return FormatKind.Pcs;
        if (statements.Exists(s => s.StartsWith("Prot LocalAddress:Port Scheduler", StringComparison.Ordinal)))
            return FormatKind.IpvsListing;
        var shebang = file.Lines.FirstOrDefault(l => l.Clean.Trim().Length > 0)!.Clean.Trim();
        if (shebang.StartsWith("#!", StringComparison.Ordinal) && shebang.Contains("bin/", StringComparison.Ordinal))
            return shebang.Contains("sh", StringComparison.Ordinal) ? Script(statements) : FormatKind.Script;
        var votes = statements.Select(Vote).Where(k => k is not FormatKind.Unknown).CountBy(k => k).ToDictionary();
        // In Pacemaker's status, "Node List:" and "(ocf::heartbeat:IPaddr2)" only look like lines of heartbeat's files.
        if (statements.Exists(IsStatusHeading))
        {
            votes.Remove(FormatKind.HaCf);
            votes.Remove(FormatKind.Haresources);
        }
        return Decide(file, statements, named, votes);
    }

    /// <summary>Whether a script or a document has lines that only a configuration would have.</summary>
    public static bool QuotesConfiguration(SourceFile file) => file.Statements.Any(s =>
        HasAny(s, "vrrp_instance ", "virtual_server ", "virtual=", "primitive ", "ring0_addr", "totem {", "IPaddr::", "auto_failback "));

    private static bool IsStatusHeading(string line) => line is "Cluster Summary:" or "Node List:" or "Full list of resources:";

    private static FormatKind Decide(SourceFile file, List<string> statements, FormatKind named, Dictionary<FormatKind, int> votes)
    {
        var shell = votes.GetValueOrDefault(FormatKind.Script);
        votes.Remove(FormatKind.Script);
        var (best, most) = votes.Count == 0 ? default : votes.MaxBy(v => v.Value);
        if (shell > 0 && !statements[0].StartsWith('-') && (most == 0 || best is FormatKind.Ipvsadm)
            && Script(statements) is not FormatKind.Script and var script)
            return script;
        if (votes.GetValueOrDefault(named) is > 0 and var own && 2 * own >= most)
            return named;
        // Files with blocks have few telling lines; in the others most lines tell, unless the file is prose.
        if (most > 0 && (best is FormatKind.Keepalived or FormatKind.Corosync or FormatKind.Crm || 3 * most >= statements.Count))
            return best is FormatKind.HaCf && named is FormatKind.Crm ? named : best;
        var last = FormatKinds.LastPart(file.Name);
        return FormatKinds.IsUsualName(last) || last.EndsWith(".conf", StringComparison.Ordinal)
            || last.EndsWith(".cf", StringComparison.Ordinal)
            ? named
            : FormatKind.Unknown;
    }

    private static FormatKind Script(List<string> statements)
    {
        var lvs = statements.Exists(s => s.Contains("ipvsadm", StringComparison.OrdinalIgnoreCase)) && statements.Exists(s =>
            HasAny(s, " -A", "\t-A", "\"-A", "--add-service") || s.StartsWith("-A", StringComparison.Ordinal));
        if (lvs || statements.Exists(s => HasAny(s, "arp_ignore", "ifconfig lo:", "ifconfig tunl0")))
            return FormatKind.LvsScript;
        return statements.Exists(s => HasAny(s, " resource create ", "crm configure", ")configure#")) ? FormatKind.Crm : FormatKind.Script;
    }

    private static FormatKind Vote(string line)
    {
        var words = Token.Split(line, " \t{").ConvertAll(t => t.Text);
        if (words is ["sudo", _, ..] || words is [['@', ..], _, ..])
            words.RemoveAt(0);
        if (words.Count == 0)
            return FormatKind.Unknown;
        var first = words[0];
        var name = line.Split('=', 2) is [var left, _] ? left.Trim() : null;
        if (name is not null && LdirectordDirectives.All.Contains(name, StringComparer.Ordinal)
            && name is not ("service" or "protocol" or "scheduler"))
            return FormatKind.Ldirectord;
        if (Keepalived.Contains(first))
            return FormatKind.Keepalived;
        if ((Corosync.Contains(first) && words.Count == 1) || first is "ring0_addr:" or "bindnetaddr:")
            return FormatKind.Corosync;
        if (Crm.Contains(first) || first is "crm" && words.Count > 2
            || (CrmWithValues.Contains(first) && words.Count > 1 && (line.AsSpan().ContainsAny(":=\\") || first is "clone" or "ms")))
            return FormatKind.Crm;
        return Plain(line, words, name);
    }

    private static FormatKind Plain(string line, List<string> words, string? assigned)
    {
        var first = words[0];
        var isRule = first.EndsWith("ipvsadm", StringComparison.Ordinal);
        if (Shell.Contains(first[(first.LastIndexOf('/') + 1)..]) || line.StartsWith("sudo ", StringComparison.Ordinal)
            || (assigned is { Length: > 0 } && assigned.All(c => char.IsAsciiLetterOrDigit(c) || c == '_'))
            || (isRule && line.Split('#')[0].AsSpan().ContainsAny(ShellCharacters)))
            return FormatKind.Script;
        if (isRule || first is ['-', 'A' or 'a' or 'E' or 'e' or 'C', ..] or "--add-service" or "--add-server")
            return FormatKind.Ipvsadm;
        if (words is ["auth", [>= '0' and <= '9', ..], ..] or [[>= '0' and <= '9', ..], "crc" or "md5" or "sha1", ..])
            return FormatKind.Authkeys;
        if (HaCfDirectives.All.Contains(first.ToLowerInvariant()) && words.Count > 1)
            return FormatKind.HaCf;
        if (Addresses.ParseOctal(first) is not null)
            return words is [_, not ("dev" or "via" or "label"), ..] ? FormatKind.Hosts : FormatKind.Unknown;
        return words.Exists(w => w.Contains("::", StringComparison.Ordinal) && char.IsAsciiLetter(w[0]))
            || (words.Count > 1 && Addresses.ParseOctal(words[1].Split('/')[0]) is not null
                && !first.Contains('_', StringComparison.Ordinal))
                ? FormatKind.Haresources
                : FormatKind.Unknown;
    }

    private static bool HasAny(string line, params string[] parts) => Array.Exists(parts, p => line.Contains(p, StringComparison.Ordinal));

    private static FrozenSet<string> Set(string words) => words.Split(' ').ToFrozenSet(StringComparer.Ordinal);
}
