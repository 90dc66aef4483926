using System.Text.Json.Nodes;
using ClusterPortal.Agent.Host.Daemon.Changes;
using ClusterPortal.Client.Shell.Portal;
using ClusterPortal.Client.Shell.Verbs;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Cli;

/// <summary>Gives the progress of a node's action the form of a portal's operation.</summary>
internal sealed class NodeOperation(string kind, string subject, TimeProvider time)
{
    /// <summary>As a portal calls the step in which the cluster has yet to show the result.</summary>
    private const string InCluster = "cluster";

    private readonly Guid _id = Guid.NewGuid();
    private readonly DateTimeOffset _startedAt = time.GetUtcNow();

    public static string User => Environment.GetEnvironmentVariable("SUDO_USER") ?? Environment.UserName;

    public FollowedOperation Following(ActionProgress first, Func<ActionProgress> read, Func<string> continuation) =>
        new(JsonOf(first), () => Task.FromResult(JsonOf(read())), continuation);

    /// <summary>For an action that has nothing to follow.</summary>
    public FollowedOperation Fixed(ActionProgress progress) => Following(progress, () => progress, () => "See status.");

    private JsonNode JsonOf(ActionProgress progress) => CliJson.Write(new ClusterOperation
    {
        Id = _id,
        Kind = kind,
        Subject = subject,
        By = User,
        StartedAt = _startedAt,
        EndedAt = progress.IsOver ? time.GetUtcNow() : null,
        State = progress.State,
        Steps = progress.WaitsFor is null ? [] : [new(InCluster, progress.State, progress.IsOver ? "" : progress.WaitsFor)],
        Findings = progress.Findings,
        StoppedGroups = progress.StoppedGroups,
        Error = progress.Error,
        Revision = progress.Revision > 0 ? progress.Revision : null,
    });
}
