using System.Text.Json.Serialization;

namespace ClusterPortal.Shared.Topology;

/// <summary>Addresses of which any one that answers counts (ha.cf: ping_group; a single ping is a group of one).</summary>
public sealed record PingGroup
{
    public required string Name { get; init; }

    public IReadOnlyList<string> Addresses { get; set; } = [];
}

/// <summary>A way to cut a node off: a <c>fence_*</c> agent of the distribution with its parameters.</summary>
public sealed record FenceDevice
{
    public required string Name { get; init; }

    /// <value>e.g. <c>fence_ipmilan</c>.</value>
    public required string Agent { get; init; }

    /// <value>The nodes it can fence.</value>
    public IReadOnlyList<string> Nodes { get; set; } = [];

    public IReadOnlyDictionary<string, string> Parameters { get; set; } = new SortedDictionary<string, string>(StringComparer.Ordinal);

    /// <value>Parameters that are secrets although their names do not say so.</value>
    public IReadOnlyList<string>? SecretParameters { get; init; }

    /// <value>What the device calls a node, by the node's name (pcmk_host_map): an outlet, a virtual machine. Its own name unless set.</value>
    public IReadOnlyDictionary<string, string> Plugs { get; set; } = new SortedDictionary<string, string>(StringComparer.Ordinal);

    /// <value><see cref="FenceAction.Reboot"/> by default.</value>
    public FenceAction Action { get; set; } = FenceAction.Reboot;

    /// <value>60,000 by default. For each call of the agent.</value>
    public int TimeoutMs { get; set; } = 60_000;

    /// <value>2 by default. After that the next device that can fence the node is tried.</value>
    public int Attempts { get; set; } = 2;

    /// <value>0 by default. Waited first (pcmk_delay_base): of a pair that fences each other, the node with the longer delay survives.</value>
    public int DelayMs { get; init; }

    /// <value>Replaces <see cref="DelayMs"/> for the nodes that it names.</value>
    public IReadOnlyDictionary<string, int>? NodeDelaysMs { get; init; }

    /// <value>A random time up to this is added to the delay.</value>
    public int? RandomDelayMs { get; init; }

    /// <value>Each node switches itself on when it joins. Unless set: only where the agent's metadata demands it (on_target).</value>
    public bool? Unfence { get; init; }

    /// <value>The parameter that carries the plug, or <c>none</c> (pcmk_host_argument). Unless set: plug or port.</value>
    public string? PlugParameter { get; init; }

    /// <value>Sent instead of off, status and on, and judged by its exit code alone (pcmk_reboot_action, pcmk_off_action).</value>
    public string? AgentAction { get; init; }
}

[JsonConverter(typeof(JsonStringEnumConverter<FenceAction>))]
public enum FenceAction
{
    /// <summary>Off, and on again once it is certain that it was off. Only off where the agent cannot reboot.</summary>
    [JsonStringEnumMemberName("reboot")] Reboot,

    /// <summary>Off until somebody switches it on.</summary>
    [JsonStringEnumMemberName("off")] Off,
}

/// <summary>Who is told of failovers and failures.</summary>
public sealed record Alerts
{
    public IReadOnlyList<string> Mail { get; set; } = [];

    public IReadOnlyList<string> Webhooks { get; set; } = [];

    public IReadOnlyList<string>? Command { get; init; }
}
