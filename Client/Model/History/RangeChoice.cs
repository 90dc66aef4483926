namespace ClusterPortal.Client.Model.History;

public enum RangeChoice
{
    Day,
    Week,
    Month,
    LastMonth,
    Dates,
}
