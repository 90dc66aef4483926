using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Model.History;

/// <summary>One page of what an <see cref="IncidentFilter"/> selects, with figures for the whole range.</summary>
public sealed record IncidentSelection(IReadOnlyList<Incident> Rows)
{
    /// <summary>The rows of all pages.</summary>
    public int Matching { get; init; }

    /// <summary>The gaps that are left out only because they are short.</summary>
    public int Hidden { get; init; }

    public int Unplanned { get; init; }

    public int Planned { get; init; }

    public int Failovers { get; init; }

    /// <summary>The longest downtime of an unplanned incident.</summary>
    public long LongestMs { get; init; }
}
