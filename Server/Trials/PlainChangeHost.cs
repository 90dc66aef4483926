using System.Globalization;
using ClusterPortal.Agent.Operations.Actions;
using ClusterPortal.Agent.Operations.Rollouts;
using ClusterPortal.Server.Access;
using ClusterPortal.Server.Live;
using ClusterPortal.Server.Topologies;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Server.Trials;

/// <summary>The portal as the host of one <see cref="ChangeWatch"/>. Whoever changes the cluster or acts on it later takes over.</summary>
internal sealed class PlainChangeHost(RolloutServices portal, PlainChange change) : IRolloutHost
{
    private static readonly TimeSpan LongestWaitForTurn = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan LongestAnswer = TimeSpan.FromSeconds(10);

    private readonly HashSet<Guid> _earlierOperations = [.. change.Status.Operations.Where(o => o.EndedAt is not null).Select(o => o.Id)];
    private Sentence _harm = Sentence.Reported("");
    private long? _rollback;

    public IReadOnlySet<string> Released { get; } =
        ClusterView.Of(change.Status).Reports.Select(report => report.Node).ToHashSet(StringComparer.Ordinal);

    private Guid ClusterId => change.After.Id;

    private long Revision => change.After.Revision.Number;

    private LiveCluster Cluster => portal.Live.Find(ClusterId) ?? throw new InvalidOperationException("The cluster was deleted.");

    /// <value>An action that is later than the change, or was still running then, may explain a loss. So may a later revision.</value>
    private bool IsOvertaken => Cluster.Head.Revision.Number != Revision || Cluster.Snapshots.Now.Operations.Any(operation =>
        operation.Kind is not (OperationKind.RunCheck or OperationKind.SelfTest) && !_earlierOperations.Contains(operation.Id));

    public Task<RevisionStanding> StandingAsync()
    {
        if (_rollback is { } number)
            return Task.FromResult<RevisionStanding>(new RevisionStanding.Undone(number));
        return Task.FromResult<RevisionStanding>(
            IsOvertaken ? new RevisionStanding.Replaced(Cluster.Head.Revision.Number) : new RevisionStanding.Newest());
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
        if (turn is null || IsOvertaken)
            return new CommandResult(Ok: false, "Another request has come first.");
        var why = Sentence.Text($"revision {Revision} rolled back: {_harm}");
        var author = new Actor(PortalRollout.Author, Roles.Admin);
        var edit = new TopologyEdit(author, change.After.Name, change.Before.Topology, change.After.ETag, why)
        {
            What = AuditAction.Rollback,
            Restores = change.Before.Revision.Number,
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
            StartedAt = change.Status.At,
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

    public Task StoreAsync(RolloutProgress progress) => Task.CompletedTask;
}
