using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Startup;

/// <summary>The machine, for <see cref="LeftOverCleanup"/>. Callbacks come one at a time, after the call has returned.</summary>
public interface ILeftOverHost
{
    /// <value>What earlier agents started and did not see stopped, in the order of the starts; null: no records are kept.</value>
    IReadOnlyList<Group>? Started { get; }

    /// <value>Those of these groups that were started completely, with their VIPs.</value>
    IReadOnlyList<Group> Runs { get; }

    /// <value>
    /// The previous agent was of a version that did not record what it started. Its mounts and virtual machines are then looked for in
    /// every group, as that version did.
    /// </value>
    bool Unrecorded { get; }

    /// <summary>Nothing is left that the records do not name.</summary>
    void CompleteRecords();

    /// <summary>Corrects a record of <see cref="Started"/>.</summary>
    void Replace(string group, Resource before, Resource after);

    /// <param name="done">Whether all of them run.</param>
    void Find(string group, IReadOnlyList<Resource> resources, Action<bool> done);

    /// <summary>Stops the resource if it runs. Those of one group are stopped in the order of the calls.</summary>
    /// <param name="done">Null when it does not run, or why that is not certain.</param>
    void Clear(string group, Resource resource, Action<string?> done);

    void After(TimeSpan delay, Action action);

    /// <summary>It is time to call <see cref="LeftOverCleanup.Settle"/> again.</summary>
    void AskAgain();
}
