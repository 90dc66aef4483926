namespace ClusterPortal.Client.Model.Editing;

/// <summary>What a button does to a <see cref="TopologyPart"/>.</summary>
public enum PartVerb
{
    Edit,
    Remove,
    Start,
    Stop,
}
