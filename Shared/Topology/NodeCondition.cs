using System.Text.Json.Serialization;

namespace ClusterPortal.Shared.Topology;

/// <summary>
/// Something that every candidate node of a group checks continuously (keepalived: track_script, track_process, track_interface,
/// track_file). It is an input to placement: nothing is started, stopped or fenced for it.
/// </summary>
[JsonPolymorphic(TypeDiscriminatorPropertyName = "kind")]
[JsonDerivedType(typeof(ScriptCondition), "script")]
[JsonDerivedType(typeof(ProcessCondition), "process")]
[JsonDerivedType(typeof(SystemdCondition), "systemd")]
[JsonDerivedType(typeof(InterfaceCondition), "interface")]
[JsonDerivedType(typeof(FileCondition), "file")]
[JsonDerivedType(typeof(TcpCondition), "tcp")]
[JsonDerivedType(typeof(HttpCondition), "http")]
[JsonDerivedType(typeof(CheckCondition), "check")]
public abstract record NodeCondition
{
    public required string Name { get; init; }

    /// <value>1,000 by default.</value>
    public int IntervalMs { get; set; } = 1_000;

    /// <value>The interval, and at least a second, unless set.</value>
    public int? TimeoutMs { get; init; }

    /// <value>1 by default: consecutive successes after which a failing condition passes.</value>
    public int Rise { get; set; } = 1;

    /// <value>1 by default: consecutive failures after which a passing condition fails.</value>
    public int Fall { get; set; } = 1;

    /// <value>
    /// 0: a failure rules the node out. Positive: added to the node's score while it passes. Negative: added while it fails.
    /// </value>
    public int Weight { get; init; }

    /// <value>Without a weight, passing rules the node out. With one, the score changes in the other direction.</value>
    public bool Reverse { get; init; }

    /// <value>It starts as failing and needs <see cref="Rise"/> successes. Otherwise the first result decides.</value>
    public bool InitFail { get; init; }

    /// <value>True: it is meant to pass on one node only, so its failure on the others is no problem. Placement ignores this.</value>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? Leader { get; init; }

    /// <value>The nodes that check it; empty: all.</value>
    public IReadOnlyList<string> Nodes { get; set; } = [];

    [JsonIgnore]
    public TimeSpan Timeout => TimeSpan.FromMilliseconds(TimeoutMs ?? Math.Max(1_000, IntervalMs));
}

/// <summary>Passes when the command exits with status 0.</summary>
public sealed record ScriptCondition : NodeCondition
{
    /// <value>Program and arguments; no shell is involved. A program without a path is searched in the agent's PATH.</value>
    public required IReadOnlyList<string> Command { get; init; }

    /// <value><c>user</c> or <c>user:group</c>; the agent's own unless set.</value>
    public string? User { get; init; }
}

/// <summary>Passes while a health check does. The kinds tcp and http are its short forms.</summary>
public sealed record CheckCondition : NodeCondition
{
    /// <value>It goes to 127.0.0.1 and its protocol's port, unless it names others. The condition's times and counts apply.</value>
    public required HealthCheck Check { get; init; }
}

/// <summary>Passes while the number of matching processes is within bounds.</summary>
public sealed record ProcessCondition : NodeCondition
{
    /// <value>The name in /proc/PID/comm, or the first word of the command line (see <see cref="FullCommand"/>).</value>
    public required string Process { get; init; }

    /// <value>Compare with the command line. Implied by arguments, and by a name longer than the kernel's 15 characters.</value>
    public bool FullCommand { get; init; }

    public IReadOnlyList<string> Arguments { get; set; } = [];

    /// <value>Unless set: exact when there are arguments, and any arguments match when there are none.</value>
    public ArgumentMatch? Match { get; init; }

    /// <value>1 by default.</value>
    public int Minimum { get; set; } = 1;

    public int? Maximum { get; init; }
}

[JsonConverter(typeof(JsonStringEnumConverter<ArgumentMatch>))]
public enum ArgumentMatch
{
    [JsonStringEnumMemberName("exact")] Exact,

    /// <summary>More arguments may follow.</summary>
    [JsonStringEnumMemberName("partial")] Partial,

    /// <summary>As partial, and the last argument may be longer.</summary>
    [JsonStringEnumMemberName("initial")] Initial,
}

/// <summary>Passes while the unit is active.</summary>
public sealed record SystemdCondition : NodeCondition
{
    public required string Unit { get; init; }
}

/// <summary>Passes while the interface is up and has a carrier.</summary>
public sealed record InterfaceCondition : NodeCondition
{
    public required string Interface { get; init; }
}

/// <summary>
/// Passes while the file holds the number 0 or does not exist. With a weight, the number times the weight is added to the score.
/// </summary>
public sealed record FileCondition : NodeCondition
{
    /// <summary>A weighted value below this rules the node out, as in keepalived.</summary>
    public const int LowestWeight = -253;

    [JsonPropertyName("file")]
    public required string Path { get; init; }
}
