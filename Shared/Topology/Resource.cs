using System.Text.Json.Serialization;
using ClusterPortal.Shared.Topology.Kinds;

namespace ClusterPortal.Shared.Topology;

/// <summary>One thing that runs on one node at a time (or, as a clone, on every member).</summary>
[JsonPolymorphic(TypeDiscriminatorPropertyName = "kind")]
[JsonDerivedType(typeof(IpResource), "ip")]
[JsonDerivedType(typeof(DirectorResource), "director")]
[JsonDerivedType(typeof(SystemdResource), "systemd")]
[JsonDerivedType(typeof(LsbResource), "lsb")]
[JsonDerivedType(typeof(OcfResource), "ocf")]
[JsonDerivedType(typeof(PrimaryResource), "primary")]
[JsonDerivedType(typeof(FilesystemResource), "filesystem")]
[JsonDerivedType(typeof(VmResource), "vm")]
[JsonDerivedType(typeof(RouteResource), "route")]
[JsonDerivedType(typeof(CommandResource), "command")]
[JsonDerivedType(typeof(RuleResource), "rule")]
public abstract record Resource
{
    /// <value>One for each derived type above.</value>
    internal static IReadOnlyList<ResourceDescriptor> Descriptors { get; } =
    [
        new IpDescriptor(), new DirectorDescriptor(), new SystemdDescriptor(), new LsbDescriptor(), new OcfDescriptor(),
        new PrimaryDescriptor(), new FilesystemDescriptor(), new VmDescriptor(), new RouteDescriptor(), new CommandDescriptor(),
        new RuleDescriptor(),
    ];

    public required string Name { get; init; }

    /// <value>True by default: two copies at once do harm. False: the user accepts two copies for a moment.</value>
    public bool Exclusive { get; set; } = true;

    /// <value>True: runs on every member (Pacemaker: clone).</value>
    [JsonPropertyName("clone")]
    public bool OnEveryMember { get; init; }

    /// <value>20,000 by default, which stands for the time of its unit or OCF agent, if that is longer.</value>
    public int StartTimeoutMs { get; set; } = ResourceTimeouts.OmittedMs;

    /// <value>20,000 by default, which stands for the time of its unit, OCF agent or guest, if that is longer.</value>
    public int StopTimeoutMs { get; set; } = ResourceTimeouts.OmittedMs;

    /// <value>10,000 by default; 0: never monitored.</value>
    public int MonitorIntervalMs { get; set; } = 10_000;

    /// <value>20,000 by default.</value>
    public int MonitorTimeoutMs { get; set; } = 20_000;

    /// <value><see cref="FailureAction.Restart"/> by default.</value>
    public FailureAction OnFail { get; set; } = FailureAction.Restart;

    /// <value>True: neither it nor the resources after it in its group run (Pacemaker: target-role=Stopped).</value>
    public bool? Disabled { get; init; }

    /// <summary>What must never be held twice, in words that compare equal on every node: an address, a device, a domain.</summary>
    [JsonIgnore]
    public abstract string Identity { get; }

    /// <summary>True when the kernel itself ends the resource with the lease (addresses, IPVS tables).</summary>
    [JsonIgnore]
    public virtual bool EndsWithLease => false;
}

[JsonConverter(typeof(JsonStringEnumConverter<FailureAction>))]
public enum FailureAction
{
    [JsonStringEnumMemberName("restart")] Restart,
    [JsonStringEnumMemberName("block")] Block,
    [JsonStringEnumMemberName("stop")] Stop,
    [JsonStringEnumMemberName("fence")] Fence,
    [JsonStringEnumMemberName("standby")] Standby,
    [JsonStringEnumMemberName("ignore")] Ignore,
}

/// <summary>A virtual address (IPaddr, IPaddr2).</summary>
public sealed record IpResource : Resource
{
    public required string Address { get; init; }

    /// <value>The host's own (32 or 128) unless set.</value>
    public int? PrefixLength { get; init; }

    /// <value>Where a route to the address's network exists, unless set.</value>
    public string? Interface { get; init; }

    public string? Label { get; init; }

    public string? Broadcast { get; init; }

    /// <value>5 by default. Gratuitous ARP or unsolicited ND packets after a start.</value>
    public int ArpBurst { get; set; } = 5;

    /// <value>True: the routing daemon announces it, in place of gratuitous ARP.</value>
    public bool? Routed { get; init; }

    /// <value>A program that points a cloud's address at this node. It gets <c>attach</c> or <c>check</c>, and the address.</value>
    public IReadOnlyList<string>? Attach { get; init; }

    public VirtualMac? VirtualMac { get; init; }

    /// <value>False: the group may run where the interface has no carrier (keepalived: no_track).</value>
    public bool? TrackCarrier { get; init; }

    /// <summary>The interface that gets the VIP; null: the one in its network.</summary>
    [JsonIgnore]
    public string? Device => Routed == true ? BgpRouting.RouteDevice : VirtualMac?.Device ?? Interface;

    [JsonIgnore]
    public override string Identity => "ip " + Address;

    [JsonIgnore]
    public override bool EndsWithLease => true;
}

/// <summary>The IPVS table and the checks of the group's virtual services.</summary>
public sealed record DirectorResource : Resource
{
    /// <value>Names of virtual services; empty: all that name this group.</value>
    public IReadOnlyList<string> VirtualServices { get; set; } = [];

    public SyncDaemon? SyncDaemon { get; init; }

    /// <value><see cref="TableDrift.Repair"/> unless set.</value>
    public TableDrift? Drift { get; init; }

    /// <value>net.ipv4.vs.conntrack of the directors; null: left as it is.</value>
    public bool? Conntrack { get; init; }

    public IdleTimeouts? Timeouts { get; init; }

    [JsonIgnore]
    public override string Identity => "director " + Name;

    [JsonIgnore]
    public override bool EndsWithLease => true;
}

/// <summary>What becomes of changes that others make to the table's services.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<TableDrift>))]
public enum TableDrift
{
    /// <summary>They are undone and told.</summary>
    [JsonStringEnumMemberName("repair")] Repair,

    /// <summary>They hold until something else is wanted of the same service or server.</summary>
    [JsonStringEnumMemberName("adopt")] Adopt,

    /// <summary>As adopted ones, and shown as long as they last.</summary>
    [JsonStringEnumMemberName("ignore")] Ignore,
}

/// <summary>IPVS connection synchronisation (ipvsadm --start-daemon): master where the group runs, backup elsewhere.</summary>
public sealed record SyncDaemon
{
    public required string Interface { get; init; }

    /// <value>0 by default; 0 to 255.</value>
    public int SyncId { get; init; }

    /// <value>Bytes of one message; 0 by default: what the interface carries.</value>
    public int MaxLength { get; init; }

    /// <value>A multicast address; the kernel's 224.0.0.81 unless set.</value>
    public string? Group { get; init; }

    /// <value>0 by default: the kernel's 8848.</value>
    public int Port { get; init; }

    /// <value>0 by default: the kernel's 1.</value>
    public int Ttl { get; init; }
}

public sealed record SystemdResource : Resource
{
    public required string Unit { get; init; }

    [JsonIgnore]
    public override string Identity => "systemd " + Unit;
}

public sealed record LsbResource : Resource
{
    public required string Script { get; init; }

    public IReadOnlyList<string> Arguments { get; set; } = [];

    /// <value>True: the output of <c>status</c> decides, by heartbeat's rule. False: its exit code. Null: the script's folder.</value>
    public bool? StatusWords { get; init; }

    [JsonIgnore]
    public override string Identity => "lsb " + string.Join(' ', [Script, .. Arguments]);
}

public sealed record OcfResource : Resource
{
    public string Provider { get; set; } = "heartbeat";

    public required string Type { get; init; }

    public IReadOnlyDictionary<string, string> Parameters { get; set; } = new SortedDictionary<string, string>(StringComparer.Ordinal);

    /// <value>Parameters that are secrets although their names do not say so.</value>
    public IReadOnlyList<string>? SecretParameters { get; init; }

    /// <value>True: a clone whose copies start as secondaries. A <see cref="PrimaryResource"/> promotes one.</value>
    public bool? Promotable { get; init; }

    /// <value>True: the copies of this promotable clone share node attributes, and are notified of each other's actions.</value>
    public bool? Coordinated { get; init; }

    /// <value>For a coordinated clone; null: its monitor's timeout. 0: it gets no notifications.</value>
    public int? NotifyTimeoutMs { get; init; }

    /// <value>
    /// True: a PostgreSQL primary waits for a standby, and commits without one once a majority has recorded that. False: its own settings
    /// decide. Null: true, unless the primary already waits for a standby by its own settings.
    /// </value>
    public bool? CommitAlone { get; init; }

    [JsonIgnore]
    public override string Identity => $"ocf:{Provider}:{Type} {Name}";
}

public sealed record FilesystemResource : Resource
{
    public required string Device { get; init; }

    public required string Directory { get; init; }

    public required string FsType { get; init; }

    public string? Options { get; init; }

    /// <value>True by default: at a stop, processes that keep it busy are ended (OCF Filesystem: force_unmount). False: the stop fails and names them.</value>
    public bool ForceUnmount { get; set; } = true;

    /// <value>True: a network file system that is silent or unusable fails its monitor. Otherwise only the status says so.</value>
    public bool? MustAnswer { get; init; }

    [JsonIgnore]
    public override string Identity => "device " + Device;
}

public sealed record VmResource : Resource
{
    public required string Config { get; init; }

    public string Hypervisor { get; set; } = "qemu:///system";

    public bool AllowMigrate { get; init; }

    /// <value>The target's libvirt URI with <c>{node}</c> for its name; <see cref="Hypervisor"/> over SSH unless set.</value>
    public string? MigrationUri { get; init; }

    /// <value><see cref="LiveMigration.DefaultTimeoutMs"/> unless set.</value>
    public int? MigrateTimeoutMs { get; init; }

    [JsonIgnore]
    public override string Identity => "vm " + Config;
}

public sealed record RouteResource : Resource
{
    /// <summary>The same route on two nodes does no harm.</summary>
    public RouteResource() => Exclusive = false;

    public required string Destination { get; init; }

    public string? Via { get; init; }

    public string? Interface { get; init; }

    /// <value>The main table unless this or <see cref="TableName"/> is set.</value>
    public long? Table { get; init; }

    /// <value>A name from the node's /etc/iproute2/rt_tables.</value>
    public string? TableName { get; init; }

    public long? Metric { get; init; }

    /// <value>The preferred source address (ip route: src).</value>
    public string? Source { get; init; }

    /// <value>Null: an ordinary route.</value>
    public RouteType? Type { get; init; }

    public bool? OnLink { get; init; }

    /// <value>It goes before other routes to the same destination, as in keepalived. Otherwise such a route fails the start.</value>
    public bool? Prepend { get; init; }

    /// <value>False: the group may run where the interface has no carrier (keepalived: no_track).</value>
    public bool? TrackCarrier { get; init; }

    [JsonIgnore]
    public override string Identity => "route " + Destination;
}

/// <summary>External programs, each an argument list; never run through a shell.</summary>
public sealed record CommandResource : Resource
{
    public required IReadOnlyList<string> Start { get; init; }

    public required IReadOnlyList<string> Stop { get; init; }

    public IReadOnlyList<string> Monitor { get; set; } = [];

    [JsonIgnore]
    public override string Identity => "command " + Name;
}
