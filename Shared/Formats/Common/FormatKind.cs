namespace ClusterPortal.Shared.Formats.Common;

internal enum FormatKind
{
    HaCf,
    Authkeys,
    Haresources,
    Hosts,
    Ldirectord,
    Ipvsadm,

    /// <summary>What <c>ipvsadm -Ln</c> prints.</summary>
    IpvsListing,

    /// <summary>A shell script that sets up a director or a real server.</summary>
    LvsScript,

    /// <summary>Any other program.</summary>
    Script,
    Corosync,

    /// <summary>What <c>crm configure show</c> prints.</summary>
    Crm,

    /// <summary>Pacemaker's configuration as XML.</summary>
    Cib,

    /// <summary>pcs commands, or what <c>pcs config</c> prints.</summary>
    Pcs,
    Keepalived,
    Unknown,
}

internal static class FormatKinds
{
    /// <summary>The format that the last part of a name suggests.</summary>
    public static FormatKind Of(string name)
    {
        var last = LastPart(name);
        return last switch
        {
            "ha.cf" => FormatKind.HaCf,
            "authkeys" => FormatKind.Authkeys,
            "haresources" => FormatKind.Haresources,
            "hosts" => FormatKind.Hosts,
            "corosync.conf" => FormatKind.Corosync,
            _ when last.StartsWith("cib", StringComparison.Ordinal) && last.EndsWith(".xml", StringComparison.Ordinal) => FormatKind.Cib,
            _ when last.StartsWith("crm", StringComparison.Ordinal) || last.Contains("pacemaker", StringComparison.Ordinal) => FormatKind.Crm,
            _ when last.Contains("keepalived", StringComparison.Ordinal) => FormatKind.Keepalived,
            _ when last.Contains("ldirectord", StringComparison.Ordinal) => FormatKind.Ldirectord,
            // Debian: /etc/ipvsadm.rules; Red Hat: /etc/sysconfig/ipvsadm.
            _ when last.Contains("ipvsadm", StringComparison.Ordinal) => FormatKind.Ipvsadm,
            _ => FormatKind.Unknown,
        };
    }

    public static bool IsUsualName(string last) =>
        last is "ha.cf" or "authkeys" or "haresources" or "hosts" or "corosync.conf" or "cib.xml"
        or "crm.txt" or "keepalived.conf" or "ldirectord.cf" or "ipvsadm.rules";

    /// <summary>The cluster manager whose file it is; null for files that go with any.</summary>
    public static string? Manager(FormatKind kind) => kind switch
    {
        FormatKind.HaCf or FormatKind.Haresources or FormatKind.Authkeys => "heartbeat",
        FormatKind.Corosync or FormatKind.Crm or FormatKind.Cib or FormatKind.Pcs => "Pacemaker",
        FormatKind.Keepalived => "keepalived",
        _ => null,
    };

    public static string LastPart(string name) => name[(name.LastIndexOfAny(['/', '\\']) + 1)..].Trim().ToLowerInvariant();
}
