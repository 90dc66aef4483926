using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Server.Live.Availability;

/// <summary>Finds one incident, with its timeline and with what people did around it.</summary>
public sealed class IncidentFiles(
    LiveClusters live, IncidentService incidents, TimelineStore timelines, OperationStore operations, RevisionStore revisions,
    AuditLog audit, TimeProvider time)
{
    /// <summary>Of each kind: operations, revisions and notes.</summary>
    private const int MostActions = 50;

    /// <summary>Late events can move the start of an incident, and a link to it must still lead there.</summary>
    private static readonly TimeSpan Tolerance = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan Before = TimeSpan.FromMinutes(2);

    /// <summary>After a failover, clients are served long before anybody has read the alert.</summary>
    private static readonly TimeSpan After = TimeSpan.FromHours(1);

    /// <summary>What a viewer of the cluster may read of the audit log, because the Alerts page has shown it too.</summary>
    private static readonly string[] NoteActions = [AuditAction.AcknowledgeAlert, AuditAction.SilenceAlerts, AuditAction.EndSilence];

    /// <summary>The one that began nearest to a moment.</summary>
    internal async Task<Answer<IncidentFile>> AtAsync(string name, DateTimeOffset moment, CancellationToken cancellationToken)
    {
        if (live.Find(name) is not { } cluster)
            return Answers.NoCluster<IncidentFile>(name);
        var near = await incidents.AroundAsync(cluster, "", new(moment, moment), at: null, cancellationToken);
        var incident = near.Where(one => Covers(one, moment)).MinBy(one => (one.StartedAt - moment).Duration());
        var move = incident?.FailoverId is { } id ? await FindMoveAsync(cluster, id, cancellationToken) : null;
        return Answers.Ok(await CompleteAsync(cluster, new(incident, move?.Story), moment, cancellationToken));
    }

    internal async Task<Answer<IncidentFile>> OfFailoverAsync(string name, long id, CancellationToken cancellationToken)
    {
        if (live.Find(name) is not { } cluster)
            return Answers.NoCluster<IncidentFile>(name);
        var move = await FindMoveAsync(cluster, id, cancellationToken);

        // A portal before 0.7.0 stored no timelines, but its incidents know their failover.
        var moment = move?.At ?? time.GetUtcNow();
        var near = await incidents.AroundAsync(cluster, "", new(moment, moment), at: null, cancellationToken);
        var incident = near.Find(one => one.FailoverId == id);
        return Answers.Ok(await CompleteAsync(cluster, new(incident, move?.Story), moment, cancellationToken));
    }

    private static bool Covers(Incident incident, DateTimeOffset moment) =>
        incident.StartedAt - moment <= Tolerance && moment - (incident.EndedAt ?? moment) <= Tolerance;

    /// <summary>A later revision may have marked more as secret.</summary>
    private static FailoverStory WithoutSecrets(FailoverStory story, LiveCluster cluster) => story with
    {
        ConditionError = cluster.Redactor.Clean(story.ConditionError),
        Phases = [.. story.Phases.Select(phase => phase with { Event = cluster.Redactor.Clean([phase.Event])[0] })],
    };

    private async Task<(FailoverStory Story, DateTimeOffset At)?> FindMoveAsync(
        LiveCluster cluster, long id, CancellationToken cancellationToken)
    {
        var status = cluster.Snapshots.Now;
        if (status.Failovers.Where(story => story.Id == id).MaxBy(story => story.DowntimeMs) is { } recent)
            return (recent, ClusterView.Of(status).OnPortalClock(recent.To, recent.StartedAt));
        if (await timelines.FindAsync(cluster.Head.Id, id, cancellationToken) is not { } stored)
            return null;
        return (WithoutSecrets(stored.Story, cluster), stored.At);
    }

    private async Task<IncidentFile> CompleteAsync(
        LiveCluster cluster, IncidentFile file, DateTimeOffset moment, CancellationToken cancellationToken)
    {
        if (file is { Incident: null, Timeline: null })
            return file;
        if (file.Incident is { } found)
            file = file with { Incident = (await incidents.ExplainAsync(cluster, [found], cancellationToken))[0] };

        var span = SpanOf(file, moment);
        var window = new TimeRange((span.From - Before).ToUniversalTime(), (span.To + After).ToUniversalTime());
        var head = cluster.Head;
        return file with
        {
            Operations = await operations.StartedInAsync(head.Id, window, MostActions, cancellationToken),
            Revisions = await revisions.MadeInAsync(head.Id, window, MostActions, cancellationToken),
            Notes = await audit.ReadAsync(head.Info, NoteActions, window, MostActions, cancellationToken),
        };
    }

    private TimeRange SpanOf(IncidentFile file, DateTimeOffset moment) =>
        file.Incident is { } incident ? new(incident.StartedAt, incident.EndedAt ?? time.GetUtcNow()) : new(moment, moment);
}
