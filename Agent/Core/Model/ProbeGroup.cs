using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Model;

/// <summary>
/// Find out which of these resources run here, although their group does not. A later probe or start of the group may cut it short.
/// Answer with <see cref="ProbeResult"/>.
/// </summary>
public sealed record ProbeGroup(string Group, IReadOnlyList<Resource> Resources) : Effect
{
    /// <value>One of them that has turned up after its failed start, and is to be stopped first.</value>
    public Resource? Stops { get; init; }

    public override void DispatchTo(IEffectHandler handler) => handler.Handle(this);
}

/// <param name="Found">Those that run. One whose status is unknown is not among them.</param>
public sealed record ProbeResult(ProbeGroup Probe, IReadOnlyList<Resource> Found) : NodeInput;
