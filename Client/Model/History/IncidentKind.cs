namespace ClusterPortal.Client.Model.History;

/// <summary>Which incidents a list shows.</summary>
public enum IncidentKind
{
    Unplanned,
    Failovers,
    Planned,
    All,
}
