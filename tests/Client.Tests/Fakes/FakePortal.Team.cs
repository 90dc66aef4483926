using ClusterPortal.Client.Model;
using ClusterPortal.Client.Model.Fleet;
using ClusterPortal.Client.Model.History;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Tests.Fakes;

/// <summary>The search, single incidents, and what a team tells each other.</summary>
public sealed partial class FakePortal
{
    public OperationRequest? LastRequest { get; private set; }

    public AlertDefaults Defaults { get; set; } = new([], IsChinese: false, Version: 0);

    public Dictionary<string, RevisionInfo> Drains { get; } = [];

    /// <value>Null: the samples.</value>
    public IncidentRecord? Record { get; set; }

    public Task<IReadOnlyList<SearchHit>> Search(string text) =>
        Task.FromResult(FleetSearch.Find(Others.Prepend(Status).Select(one => one.Topology with { Name = one.Cluster.Name }), text));

    public Task<Answer<IReadOnlyDictionary<string, RevisionInfo>>> DrainOrigins(
        string cluster, string service, CancellationToken cancellationToken = default) =>
        Task.FromResult(Answers.Ok<IReadOnlyDictionary<string, RevisionInfo>>(Drains));

    public Task<Answer<IncidentRecord>> IncidentAt(string cluster, DateTimeOffset moment, CancellationToken cancellationToken = default) =>
        RecordOf(cluster, IncidentsOf(cluster).Find(one => (one.StartedAt - moment).Duration() < TimeSpan.FromSeconds(1)));

    public Task<Answer<IncidentRecord>> IncidentOfFailover(string cluster, long id, CancellationToken cancellationToken = default) =>
        RecordOf(cluster, IncidentsOf(cluster).Find(one => one.FailoverId == id));

    public Task<Answer<ClusterAlerts>> Acknowledge(
        string cluster, string key, string note, CancellationToken cancellationToken = default) =>
        Give($"acknowledge {cluster} {key} {note}", ClusterAlerts.None);

    public Task<AlertDefaults> ReadAlertDefaults() => Task.FromResult(Defaults);

    public Task<Answer<bool>> AddDefaultRecipient(string recipient, CancellationToken cancellationToken = default)
    {
        Defaults = Defaults with { Recipients = [.. Defaults.Recipients, recipient], Version = Defaults.Version + 1 };
        return Give($"add default {recipient}", true);
    }

    public Task<Answer<bool>> RemoveDefaultRecipient(int index, long version, CancellationToken cancellationToken = default) =>
        Give($"remove default {index} {version}", true);

    public Task<Answer<bool>> SetAlertLanguage(bool isChinese, CancellationToken cancellationToken = default) =>
        Give($"chinese {isChinese}", true);

    private Task<Answer<IncidentRecord>> RecordOf(string cluster, Incident? incident)
    {
        var timeline = Find(cluster)?.Failovers.FirstOrDefault(story => story.Id == incident?.FailoverId);
        return Task.FromResult(Answers.Ok(Record ?? new(incident, timeline) { Operations = Find(cluster)?.Operations ?? [] }));
    }
}
