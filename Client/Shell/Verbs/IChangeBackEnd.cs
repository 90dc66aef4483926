using ClusterPortal.Client.Shell.Edits;
using ClusterPortal.Client.Shell.Files;
using ClusterPortal.Client.Shell.Views;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Shell.Verbs;

/// <summary>Plans and saves the changes of a topology for <see cref="ChangeFlow"/>, which does all the asking and printing.</summary>
internal interface IChangeBackEnd
{
    /// <inheritdoc cref="IEditTarget.DraftAsync"/>
    Task<Draft> DraftAsync();

    Task<PlannedChange> PlanFileAsync(TopologyFile file);

    /// <param name="edit">Gets the topology that is the newest now.</param>
    Task<PlannedChange> PlanEditAsync(Action<Draft> edit);

    /// <param name="revision">Null: the newest earlier one that was not undone for harm.</param>
    Task<PlannedChange> PlanRollbackAsync(long? revision);
}

internal sealed record PlannedChange(string Cluster, ShownPlan Plan, Func<ShownPlan, Task<SavedChange>> StartAsync)
    : PlannedRequest<SavedChange>(Plan, StartAsync)
{
    /// <value>The cluster does not exist yet.</value>
    public bool IsNew { get; init; }

    /// <value>The revision that a rollback restores.</value>
    public long? Restores { get; init; }
}

/// <param name="Revision">The newest one afterwards.</param>
/// <param name="IsChanged">False: the cluster had this topology already.</param>
internal sealed record SavedChange(long Revision, bool IsChanged)
{
    /// <value>Null: the nodes get the revision at once.</value>
    public FollowedOperation? StagedRollout { get; init; }

    /// <value>The cluster before the change. Null: nothing has changed, or nobody waits.</value>
    public ClusterStatus? Before { get; init; }

    /// <value>Null: the cluster cannot be read from here any more.</value>
    public Func<Task<ClusterStatus>>? ReadStatusAsync { get; init; }

    /// <value>Looks once whether service has survived the change. Null: it has nothing to lose.</value>
    public Func<Task<ServiceVerdict>>? JudgeAsync { get; init; }

    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <value>Notes that the user's file has produced the revision. A change that is undone leaves the file with its old base.</value>
    public Action RememberFile { get; init; } = () => { };
}
