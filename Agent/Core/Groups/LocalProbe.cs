using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Groups;

/// <summary>This node's probes of one group.</summary>
internal sealed class LocalProbe
{
    public ProbedResources Resources { get; set; } = ProbedResources.None;

    public bool IsCandidate { get; set; }

    public uint Round { get; set; }

    /// <summary>The probe for <see cref="Round"/> has not ended.</summary>
    public bool Pending { get; set; }

    public ProbeGroup? UnderWay { get; set; }

    public Instant DueAt { get; set; } = Instant.Never;

    /// <summary>Resources that run here without an order.</summary>
    public IReadOnlyList<Resource> Found
    {
        get;
        set => (field, _copies) = (value, Resources.Bits(value));
    } = [];

    /// <summary>Until then, a copy of this resource is taken for the late result of its failed start.</summary>
    public (string Resource, Instant Until)? FailedStart { get; set; }

    /// <summary>Found copies that became part of the group here, and until when that is reported.</summary>
    public (string Resources, Instant Until)? Adopted { get; set; }

    public ProbeEntry Word => Resources.All.Count == 0 ? default
        : new(!IsCandidate ? ProbeState.None : Pending ? ProbeState.Pending : ProbeState.Done, Round, _copies);

    public string FoundNames => string.Join(", ", Found.Select(resource => resource.Name));

    private int _copies;
}
