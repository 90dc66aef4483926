using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Groups;

/// <summary>The state of this node's probes of one group.</summary>
internal sealed class LocalProbe
{
    /// <summary>The probe for <see cref="Round"/> has not ended.</summary>
    private bool _pending;
    private int _copies;

    public ProbedResources Resources { get; private set; } = ProbedResources.None;

    public bool IsCandidate { get; private set; }

    public uint Round { get; set; }

    /// <summary>This node has raised the round for a move to that target, and waits for it until then.</summary>
    public (int Target, Instant Until)? Staging { get; set; }

    public ProbeGroup? UnderWay { get; private set; }

    public Instant DueAt { get; set; } = Instant.Never;

    /// <summary>Resources that run here without an order.</summary>
    public IReadOnlyList<Resource> Found
    {
        get;
        private set => (field, _copies) = (value, Resources.Bits(value));
    } = [];

    public string FoundNames => string.Join(", ", Found.Select(resource => resource.Name));

    /// <summary>Until then, a copy of this resource is taken for the late result of its failed start.</summary>
    public (string Resource, Instant Until)? FailedStart { get; set; }

    /// <summary>Found copies that became part of the group here, and until when that is reported.</summary>
    public (string Resources, Instant Until)? Adopted { get; set; }

    /// <summary>The peer that found the virtual machine running after it had failed here, and the time of that failure.</summary>
    public (int Node, Instant FailedAt)? FoundElsewhere { get; set; }

    public ProbeEntry Report => !Resources.HasRounds ? default
        : new(!IsCandidate ? ProbeState.None : _pending ? ProbeState.Pending : ProbeState.Done, Round, _copies);

    /// <summary>Results are kept only if the same resources are probed.</summary>
    public void Configure(ProbedResources resources, bool isCandidate)
    {
        var same = isCandidate && RevisionHistory.SameRun(Resources.All, resources.All);
        (Resources, IsCandidate, DueAt) = (resources, isCandidate, Instant.Never);
        if (!same)
            Complete([]);
    }

    /// <param name="requested">A node waits for this round.</param>
    public void Begin(ProbeGroup probe, bool requested) => (UnderWay, _pending, DueAt) = (probe, requested, Instant.Never);

    public void Complete(IReadOnlyList<Resource> found) => (UnderWay, _pending, Found) = (null, false, found);

    /// <summary>The group runs here, or may not.</summary>
    public void Suspend()
    {
        if (Found.Count > 0)
            Found = [];
        (UnderWay, _pending, DueAt, FailedStart) = (null, false, Instant.Never, null);
    }
}
