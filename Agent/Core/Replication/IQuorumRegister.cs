namespace ClusterPortal.Agent.Core.Replication;

/// <summary>What a change of the voters needs to know of a <see cref="QuorumRegister{T}"/>.</summary>
internal interface IQuorumRegister
{
    string Name { get; }

    /// <summary>No member has a record.</summary>
    bool IsEmpty { get; }

    /// <summary>This node has some record on its disk.</summary>
    bool IsRemembered { get; }

    bool HasReadLatest { get; }

    bool IsCommitted { get; }

    bool HasMemberWithoutEntry { get; }
}
