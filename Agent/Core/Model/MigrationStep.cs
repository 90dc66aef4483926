namespace ClusterPortal.Agent.Core.Model;

public enum MigrationStep
{
    /// <summary>Copy the running machine to the peer, where it stays paused. After a failure it keeps running here.</summary>
    Send,

    /// <summary>End a <see cref="Send"/> early. So does a stop of the machine.</summary>
    Abort,

    /// <summary>Let the copy that has arrived run. A <see cref="ChangeGroup"/> follows, which boots the machine if this failed.</summary>
    Resume,

    /// <summary>Destroy the paused copy, if there is one.</summary>
    Discard,
}
