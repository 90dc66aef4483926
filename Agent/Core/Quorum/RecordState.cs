namespace ClusterPortal.Agent.Core.Quorum;

/// <summary>How far a view has carried the attributes and replica records over, for a change of the voters.</summary>
internal enum RecordState
{
    /// <summary>An absent voter may have a later record than any member.</summary>
    Unread,

    Read,

    /// <summary>A majority under each rule in force has stored every record in this view, or there are none.</summary>
    Committed,
}
