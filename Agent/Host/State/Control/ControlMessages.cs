using System.Text.Json.Serialization;

namespace ClusterPortal.Agent.Host.State.Control;

/// <summary>One line of JSON to the agent's control socket.</summary>
/// <param name="Verb">See <c>CommandTable</c>.</param>
/// <param name="Group">For move and cleanup.</param>
/// <param name="Target">The node, for move, cleanup and confirm-fenced.</param>
public sealed record ControlRequest(string Verb, string? Group = null, string? Target = null)
{
    /// <value>For drill: the nodes that are no longer heard. For snapshot: those that are not asked. For recover: the lost ones.</value>
    public IReadOnlyList<string> Peers { get; init; } = [];

    /// <value>For drill: how long.</value>
    public int Seconds { get; init; }

    /// <value>
    /// For status and report: also show what the other members report. This takes seconds when one does not answer.
    /// For snapshot: it is for <c>status</c>.
    /// </value>
    public bool AskPeers { get; init; }

    /// <value>For take-over: without it, 0.7.0 removes its VIPs before it gives its place.</value>
    public bool ReplacesFilter { get; init; }

    /// <value>For take-over: the asking process replaces tcx programs, as every version since 0.7.0 does.</value>
    public bool ReplacesTcx { get; init; }

    /// <value>For take-over: without it, 0.7.0 hands over no group that differs from its declaration.</value>
    public bool ResumesUnedited { get; init; }

    /// <value>For sole-copy: when the handler started, in ticks of the boot clock. An earlier permission is not valid for it.</value>
    public long? Since { get; init; }

    /// <value>For ask-members: what <see cref="Peers"/> are asked, as JSON. For rollout: what it starts from.</value>
    public string? Command { get; init; }

    /// <value>For cut-over and rollout.</value>
    public string? Step { get; init; }

    /// <value>For attribute: those of crm_attribute. For operator-action: the command, its user and the reason.</value>
    public IReadOnlyList<string>? Arguments { get; init; }

    /// <value>For online: also beside a predecessor.</value>
    public bool Force { get; init; }
}

/// <summary>One line of JSON back.</summary>
/// <param name="Text">What the command prints.</param>
/// <param name="Note">What it says beside it, on stderr.</param>
public sealed record ControlResponse(bool Ok, string? Text = null, string? Error = null, string? Note = null)
{
    /// <value>For status and report: the verdict is good.</value>
    public bool? Healthy { get; init; }

    /// <value>For status and report: a handover is under way, which will soon end or become critical.</value>
    public bool? Provisional { get; init; }

    /// <value>The last answer of this process: the socket is given up before it is sent, and this is called after it.</value>
    [JsonIgnore]
    public Action? Farewell { get; init; }
}
