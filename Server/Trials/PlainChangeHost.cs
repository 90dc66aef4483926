using System.Globalization;
using ClusterPortal.Agent.Operations.Actions;
using ClusterPortal.Agent.Operations.Rollouts;
using ClusterPortal.Server.Access;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live;
using ClusterPortal.Server.Topologies;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Trials;

/// <summary>The portal as the host of one <see cref="ChangeWatch"/>. Whoever changes the cluster or acts on it later takes over.</summary>
/// <param name="stored">What an earlier portal has left, or the initial progress.</param>
internal sealed class PlainChangeHost(
    RolloutServices portal, ChangeWatchStore store, WatchedChange change, RolloutStart start, RolloutProgress stored) : IRolloutHost
{
    private static readonly TimeSpan LongestWaitForTurn = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan LongestAnswer = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan RenewEvery = OperationStore.Lease / 3;

    private readonly ClusterStatus _before = start.ReadStatus();
    private Sentence _harm = Sentence.Reported(stored.Reasons is [var first, ..] ? first : "");
    private long? _rollback;
    private bool _hasRow = stored.Phase != RolloutPhase.Committing;
    private DateTimeOffset _storedAt;

    public IReadOnlySet<string> Released =>
        field ??= ClusterView.Of(_before).Reports.Select(report => report.Node).ToHashSet(StringComparer.Ordinal);

    /// <value>False: another portal has taken the watch over.</value>
    public bool IsOurs { get; private set; } = true;

    private Guid ClusterId => change.ClusterId;

    private long Revision => change.Revision;

    private HashSet<Guid> EarlierOperations => field ??= [.. _before.Operations.Where(o => o.EndedAt is not null).Select(o => o.Id)];

    private LiveCluster Cluster => portal.Live.Find(ClusterId) ?? throw new InvalidOperationException("The cluster was deleted.");

    /// <value>An action that is later than the change, or was still running then, may explain a loss. So may a later revision.</value>
    private bool IsOvertaken => Cluster.Head.Revision.Number > Revision || Cluster.Snapshots.Now.Operations.Any(operation =>
        operation.Kind is not (OperationKind.RunCheck or OperationKind.SelfTest) && !EarlierOperations.Contains(operation.Id));

    public async Task<RevisionStanding> StandingAsync()
    {
        // The last portal may have committed the undo, and ended before it could store that.
        if (_rollback is null && stored.Phase == RolloutPhase.Undoing
            && await portal.Revisions.FindAsync(ClusterId, Revision + 1, CancellationToken.None) is { Info.By: PortalRollout.Author })
            _rollback = Revision + 1;
        if (_rollback is { } number)
            return new RevisionStanding.Undone(number);
        return IsOvertaken ? new RevisionStanding.Replaced(Cluster.Head.Revision.Number) : new RevisionStanding.Newest();
    }

    public ClusterView Look() => ClusterView.Of(Cluster.Current(), portal.Time.GetUtcNow()).WithoutWatch;

    public Task<RolloutStep> CarryOutAsync(RolloutStep step)
    {
        if (step is RolloutStep.RollBack rollBack)
            _harm = rollBack.Harm;
        return Task.FromResult(step);
    }

    public async Task<CommandResult> UndoAsync()
    {
        await using var turn = await portal.Turns.TakeAsync(ClusterId, LongestWaitForTurn, CancellationToken.None);
        var head = Cluster.Head;
        if (turn is null || head.Revision.Number != Revision || IsOvertaken)
            return new CommandResult(Ok: false, "Another request has come first.");
        var why = Sentence.Text($"revision {Revision} rolled back: {_harm}");
        var author = new Actor(PortalRollout.Author, Roles.Admin);
        var edit = new TopologyEdit(author, head.Name, CanonicalJson.ReadStored(start.Previous), head.ETag, why)
        {
            What = AuditAction.Rollback,
            Restores = Revision - 1,
        };
        var saved = await portal.Topologies.SaveAsync(edit, CancellationToken.None);
        _rollback = saved.Value?.Number;
        return new CommandResult(saved.Error is null, saved.Error?.Message);
    }

    public Task AnnounceUndoAsync(RolloutProgress progress)
    {
        portal.Events.Say(ClusterId, EventKind.RevisionRolledBack, EventSeverity.Warning,
            ("revision", Revision.ToString(CultureInfo.InvariantCulture)), ("reason", Sentence.Text(_harm)));
        var undone = new ClusterOperation
        {
            Id = Guid.NewGuid(),
            Kind = OperationKind.Apply,
            Subject = Sentence.Text($"revision {Revision}"),
            By = change.By,
            StartedAt = _before.At,
            State = OperationState.RolledBack,
        };
        return portal.Alert.SendAsync(ClusterId, undone, Sentence.Text(_harm), page: "/revisions");
    }

    public async Task<CommandResult> SendAsync(AgentCommand command)
    {
        var node = command.Verb == OperationKind.Cleanup ? command.Target : ActionPlanner.CoordinatorOf(Look());
        if (node is null)
            return new CommandResult(Ok: false);
        var answer = await portal.Agents.AskAsync(ClusterId, node, command, LongestAnswer, CancellationToken.None);
        return new CommandResult(answer.Ok);
    }

    public async Task StoreAsync(RolloutProgress progress)
    {
        if (_hasRow)
            IsOurs = await store.SaveAsync(change, StoredJson.Write(progress));
        else
            await store.AddAsync(change, StoredJson.Write(progress));
        _hasRow = true;
        _storedAt = portal.Time.GetUtcNow();
    }

    /// <summary>Shows the other portals that this one is at it.</summary>
    public Task RenewAsync(RolloutProgress progress) =>
        portal.Time.GetUtcNow() - _storedAt < RenewEvery ? Task.CompletedTask : StoreAsync(progress);
}
