using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Model;

/// <summary>
/// Find out which of these resources run here, although their group does not. A later probe or start of the group may cut it short.
/// Answer with <see cref="ProbeResult"/>.
/// </summary>
public sealed record ProbeGroup(string Group, IReadOnlyList<Resource> Resources) : Effect
{
    /// <summary>From so many VIPs on, adding and removing them takes a noticeable part of a move.</summary>
    public const int ManyVips = 32;

    /// <summary>
    /// Its VIPs may be set behind the closed filter while it is stopped. A routed VIP would attract traffic, and another kind of resource
    /// may provide the interface.
    /// </summary>
    internal static bool MayStage(IEnumerable<Resource> group) =>
        group.All(resource => resource is DirectorResource or IpResource { Routed: not true });

    /// <value>One of them that has turned up after its failed start, and is to be stopped first.</value>
    public Resource? Stops { get; init; }

    /// <value>In place of a probe: VIPs to add behind the closed filter, because their group may be about to move here.</value>
    public IReadOnlyList<IpResource> Stages { get; init; } = [];

    public override void DispatchTo(IEffectHandler handler) => handler.Handle(this);
}

/// <param name="Found">Those that run. One whose status is unknown is not among them.</param>
public sealed record ProbeResult(ProbeGroup Probe, IReadOnlyList<Resource> Found) : NodeInput;
