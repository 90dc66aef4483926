namespace ClusterPortal.Client.Model.Fleet;

public enum ClusterOrder
{
    WorstFirst,
    Name,
    Address,
    Nodes,
}
