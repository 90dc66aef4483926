using System.Net;

namespace ClusterPortal.Shared.Ipvs;

/// <summary>A daemon of the kernel that tells other directors of connections, or hears of theirs (ipvsadm --start-daemon).</summary>
public sealed record IpvsSyncDaemon
{
    public required IpvsSyncState State { get; init; }

    public required string Interface { get; init; }

    /// <value>0 to 255; a backup with 0 hears every master.</value>
    public int SyncId { get; init; }

    /// <value>Bytes of one message; 0: what the interface carries.</value>
    public int MaxLength { get; init; }

    /// <value>Null: the kernel's 224.0.0.81.</value>
    public IPAddress? Group { get; init; }

    /// <value>0: the kernel's 8848.</value>
    public int Port { get; init; }

    /// <value>0: the kernel's 1.</value>
    public int Ttl { get; init; }

    /// <summary>Whether a daemon that the kernel shows is the one asked for: the kernel fills in what was left open.</summary>
    public bool IsMetBy(IpvsSyncDaemon shown)
    {
        return shown.State == State && shown.Interface == Interface && shown.SyncId == SyncId
            && (MaxLength == 0 || shown.MaxLength == MaxLength) && (Group is null || Group.Equals(shown.Group))
            && (Port == 0 || shown.Port == Port) && (Ttl == 0 || shown.Ttl == Ttl);
    }
}

/// <summary>linux/ip_vs.h IP_VS_STATE_*.</summary>
public enum IpvsSyncState
{
    None = 0,
    Master = 1,
    Backup = 2,
}
