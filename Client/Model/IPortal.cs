using ClusterPortal.Client.Model.Fleet;
using ClusterPortal.Client.Model.History;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Model;

/// <summary>
/// Everything a page may ask. The portal implements it in its own process, with the rights of the person the circuit belongs to:
/// what that person may not do answers <see cref="PortalError"/> with the code <c>forbidden</c>. Name a cluster's parameter
/// <c>cluster</c>: the portal checks the limit to clusters by that name. A parameter <c>accept</c> takes the
/// <see cref="TopologyPlan.Consent"/> of the plan that the user has seen; the call answers <c>impact-not-allowed</c> if it would do worse.
/// </summary>
public interface IPortal
{
    /// <summary>The person; null when signed out.</summary>
    Task<PortalUser?> WhoAmI();

    /// <summary>True for an admin while the database's keys are stored unencrypted.</summary>
    Task<bool> LacksSealingKey();

    /// <summary>The clusters, worst first: what is now, then every change, in one call and without a gap.</summary>
    Feed<IReadOnlyList<ClusterSummary>> WatchClusters();

    /// <summary>One cluster: the snapshot, then every newer one. Null when there is none of that name.</summary>
    Feed<ClusterStatus>? WatchCluster(string cluster);

    /// <summary>See <see cref="FleetSearch.Find"/>. It looks only into the clusters that the person may see.</summary>
    Task<IReadOnlyList<SearchHit>> Search(string text);

    /// <summary>History, newest first.</summary>
    Task<EventPage> Events(string cluster, EventQuery query, CancellationToken cancellationToken = default);

    /// <summary>The latest failed checks, recoveries and operators' actions.</summary>
    Task<Answer<IReadOnlyList<ClusterEvent>>> ServerEvents(
        string cluster, DateTimeOffset? at, CancellationToken cancellationToken = default);

    Task<IReadOnlyList<RevisionInfo>> Revisions(string cluster, CancellationToken cancellationToken = default);

    Task<ClusterTopology?> Revision(string cluster, long number, CancellationToken cancellationToken = default);

    Task<IReadOnlyList<TopologyChange>> Diff(string cluster, long from, long to, CancellationToken cancellationToken = default);

    /// <summary>The revision that began each drain of a service, by address:port, as far as that is known.</summary>
    Task<Answer<IReadOnlyDictionary<string, RevisionInfo>>> DrainOrigins(
        string cluster, string service, CancellationToken cancellationToken = default);

    /// <summary>The document as canonical, indented JSON, and its ETag.</summary>
    Task<TopologyDocument> Topology(string cluster, CancellationToken cancellationToken = default);

    /// <summary>What would change, and which rules are broken. Changes nothing.</summary>
    Task<Answer<TopologyPlan>> Plan(string cluster, string document, CancellationToken cancellationToken = default);

    /// <summary>What the cluster's nodes say about an agent such as <c>ocf:heartbeat:apache</c> or <c>fence_ipmilan</c>.</summary>
    Task<Answer<AgentDescription>> DescribeAgent(string cluster, string agent, CancellationToken cancellationToken = default);

    /// <summary>Commits a new revision. The error <c>precondition-failed</c> carries what is there now.</summary>
    Task<Answer<RevisionInfo>> Save(
        string cluster, string document, string etag, string why, string? accept, CancellationToken cancellationToken = default);

    /// <summary>What a rollback to that revision would do. Changes nothing.</summary>
    Task<Answer<TopologyPlan>> PlanRollback(string cluster, long number, CancellationToken cancellationToken = default);

    /// <summary>Restores a revision on all nodes at once.</summary>
    /// <param name="etag">Of the newest revision when the plan was made.</param>
    Task<Answer<RevisionInfo>> Rollback(
        string cluster, long number, string etag, string why, string? accept, CancellationToken cancellationToken = default);

    /// <summary>Restores a revision in a staged rollout, as <see cref="Apply"/> does.</summary>
    Task<Answer<ClusterOperation>> StageRollback(
        string cluster, long number, string etag, string why, string? accept, CancellationToken cancellationToken = default);

    /// <summary>What an action would stop, restart or move. Changes nothing.</summary>
    Task<Answer<TopologyPlan>> PlanAction(string cluster, OperationRequest request, CancellationToken cancellationToken = default);

    /// <summary>
    /// Commits a new revision on trial: the standby director takes it first, then the others, the owners last; when an agent loses its
    /// peers, the portal or its health, what was before is committed again. Progress is in <see cref="ClusterStatus.Operations"/>.
    /// </summary>
    Task<Answer<ClusterOperation>> Apply(
        string cluster, string document, string etag, string why, string? accept, CancellationToken cancellationToken = default);

    /// <summary>Files of a revision. Secrets and heartbeat keys are placeholders.</summary>
    /// <param name="format">json, yaml, heartbeat (ha.cf, haresources, authkeys), ldirectord, ipvsadm.</param>
    /// <param name="revision">Null: the newest.</param>
    Task<Answer<IReadOnlyList<ExportedFile>>> Export(string cluster, string format, long? revision = null, CancellationToken cancellationToken = default);

    /// <summary>What would happen, by the agents' own decisions. Changes nothing.</summary>
    Task<Answer<WhatIfAnswer>> WhatIf(string cluster, WhatIfQuestion question, CancellationToken cancellationToken = default);

    /// <summary>Whether the cluster would survive any single failure. A new result also goes into its status.</summary>
    Task<Answer<FailoverReadiness>> Readiness(string cluster, CancellationToken cancellationToken = default);

    /// <summary>A virtual service's traffic in the hours before a moment (null: now), with one real server or (null) the busiest.</summary>
    Task<Answer<TrafficHistory>> Traffic(
        string cluster, string service, int hours, string? realServer, DateTimeOffset? at, CancellationToken cancellationToken = default);

    /// <summary>Which client of a virtual service is on which real server, read from its director now.</summary>
    Task<Answer<ConnectionList>> Connections(
        string cluster, string service, ConnectionFilter filter, CancellationToken cancellationToken = default);

    Task<Answer<IncidentPage>> Incidents(string cluster, IncidentQuery query, CancellationToken cancellationToken = default);

    Task<Answer<IncidentSelection>> FindIncidents(
        string cluster, IncidentFilter filter, TimeRange range, CancellationToken cancellationToken = default);

    /// <summary>The incident that began at about that moment.</summary>
    Task<Answer<IncidentRecord>> IncidentAt(string cluster, DateTimeOffset moment, CancellationToken cancellationToken = default);

    Task<Answer<IncidentRecord>> IncidentOfFailover(string cluster, long id, CancellationToken cancellationToken = default);

    /// <summary>What clients got from these groups and services in each of the periods.</summary>
    Task<Answer<IReadOnlyList<AvailabilityRow>>> AvailabilityByPeriod(string cluster,
        IReadOnlyList<(SubjectKind Kind, string Name)> subjects, IReadOnlyList<TimeRange> periods,
        CancellationToken cancellationToken = default);

    /// <summary>Drills that fit the cluster as it is; <c>firewall</c> is the experiment in which links are cut one after the other.</summary>
    Task<IReadOnlyList<DrillPlan>> DrillPresets(string cluster, CancellationToken cancellationToken = default);

    Task<Answer<ClusterOperation>> Drill(string cluster, DrillPlan plan, CancellationToken cancellationToken = default);

    /// <summary>Starts an action and answers at once; progress is in <see cref="ClusterStatus.Operations"/>.</summary>
    Task<Answer<ClusterOperation>> Start(
        string cluster, OperationRequest request, string? accept, CancellationToken cancellationToken = default);

    /// <summary>What the cancellation of an operation would interrupt. Changes nothing.</summary>
    Task<Answer<TopologyPlan>> PlanCancel(string cluster, Guid operation, CancellationToken cancellationToken = default);

    Task<Answer<ClusterOperation>> Cancel(
        string cluster, Guid operation, string? accept, CancellationToken cancellationToken = default);

    /// <summary>Operations of the past, newest first, at most 200.</summary>
    Task<IReadOnlyList<ClusterOperation>> Operations(string cluster, CancellationToken cancellationToken = default);

    /// <summary>The cluster as it was known at a moment of the past; null: nothing is kept of that time.</summary>
    Task<ClusterStatus?> StatusAt(string cluster, DateTimeOffset at, CancellationToken cancellationToken = default);

    /// <summary>A new cluster of that topology.</summary>
    Task<Answer<ClusterInfo>> Create(string document, string why, CancellationToken cancellationToken = default);

    /// <summary>The problems of a new cluster, among them that it repeats another. Creates nothing.</summary>
    Task<Answer<TopologyPlan>> PlanCreation(string document, CancellationToken cancellationToken = default);

    /// <summary>Forgets a cluster with its revisions and events. Its agents go on with the last revision they hold, without the portal.</summary>
    Task<Answer<bool>> Delete(string cluster, string etag, CancellationToken cancellationToken = default);

    /// <summary>Queues a test message for every recipient; the outcome is in <see cref="ClusterStatus.Alerts"/>.</summary>
    Task<Answer<ClusterAlerts>> TestAlerts(string cluster, CancellationToken cancellationToken = default);

    /// <summary>Sends a test message to a mail address or a webhook without saving it.</summary>
    Task<Answer<RecipientTest>> TestRecipient(string cluster, string recipient, CancellationToken cancellationToken = default);

    Task<Answer<RevisionInfo>> AddRecipient(string cluster, string recipient, CancellationToken cancellationToken = default);

    /// <summary>The index counts the mail addresses, and then the webhooks.</summary>
    Task<Answer<RevisionInfo>> RemoveRecipient(
        string cluster, int index, string etag, CancellationToken cancellationToken = default);

    /// <summary>Silences a node, or with null the whole cluster.</summary>
    Task<Answer<ClusterAlerts>> Silence(
        string cluster, string? node, int minutes, string reason, CancellationToken cancellationToken = default);

    Task<Answer<ClusterAlerts>> EndSilence(string cluster, string? node, CancellationToken cancellationToken = default);

    /// <param name="key">Of the alert's problem.</param>
    Task<Answer<ClusterAlerts>> Acknowledge(string cluster, string key, string note, CancellationToken cancellationToken = default);

    /// <summary>Any user may read them. To change them takes an admin of all clusters.</summary>
    Task<AlertDefaults> ReadAlertDefaults();

    Task<Answer<bool>> AddDefaultRecipient(string recipient, CancellationToken cancellationToken = default);

    Task<Answer<bool>> RemoveDefaultRecipient(int index, long version, CancellationToken cancellationToken = default);

    Task<Answer<bool>> SetAlertLanguage(bool isChinese, CancellationToken cancellationToken = default);

    /// <summary>Any user may ask this. The other calls about the mail server need an admin of all clusters.</summary>
    Task<Answer<bool>> HasMailServer(CancellationToken cancellationToken = default);

    Task<Answer<MailForm>> ReadMailServer(CancellationToken cancellationToken = default);

    /// <summary>An empty password keeps the saved one, unless host, port, encryption or user have changed.</summary>
    Task<Answer<bool>> SaveMailServer(MailForm form, string password, CancellationToken cancellationToken = default);

    Task<Answer<bool>> RemoveMailServer(long version, CancellationToken cancellationToken = default);

    /// <summary>Sends one message through that server without saving it.</summary>
    Task<Answer<RecipientTest>> TestMailServer(
        MailForm form, string password, string recipient, CancellationToken cancellationToken = default);

    Task<Answer<ImportReport>> PreviewImport(ImportRequest request, CancellationToken cancellationToken = default);

    /// <summary>Imports the files that observing agents find on their nodes. Unless it is a dry run, that makes a new revision.</summary>
    Task<Answer<ImportReport>> Collect(string cluster, CollectRequest request, bool dryRun, CancellationToken cancellationToken = default);

    Task<Answer<ClusterInfo>> Import(ImportRequest request, CancellationToken cancellationToken = default);

    /// <summary>The demonstration's own: kill, start, cut or plug a node. Only where <see cref="ClusterStatus.Demonstration"/> is set.</summary>
    Task<Answer<bool>> Demonstrate(string cluster, string verb, string node, CancellationToken cancellationToken = default);

    Task<IReadOnlyList<UserInfo>> Users(CancellationToken cancellationToken = default);

    /// <summary>Adds a person, or gives one a new role or password.</summary>
    /// <param name="etag">Of the person as it was read; null: there is none of that name yet.</param>
    Task<Answer<UserInfo>> SaveUser(
        string name, Grant grant, string? password, string? etag, CancellationToken cancellationToken = default);

    Task<Answer<bool>> DeleteUser(string name, string etag, CancellationToken cancellationToken = default);

    Task<IReadOnlyList<TokenInfo>> Tokens(CancellationToken cancellationToken = default);

    Task<Answer<CreatedToken>> CreateToken(string name, Grant grant, int days, CancellationToken cancellationToken = default);

    Task<Answer<bool>> RevokeToken(Guid id, string etag, CancellationToken cancellationToken = default);

    Task<IReadOnlyList<EnrollmentTokenInfo>> EnrollmentTokens(CancellationToken cancellationToken = default);

    Task<Answer<CreatedEnrollmentToken>> CreateEnrollmentToken(
        string cluster, string? node, int minutes, bool isProbe = false, CancellationToken cancellationToken = default);

    /// <summary>One command for several machines.</summary>
    /// <param name="kind">One of <see cref="CommandKind"/>.</param>
    Task<Answer<CreatedEnrollmentToken>> CreateSharedCommand(
        string cluster, string kind, int machines, int minutes, CancellationToken cancellationToken = default);

    Task<Answer<bool>> RevokeEnrollmentToken(Guid id, CancellationToken cancellationToken = default);

    Task<IReadOnlyList<AuditEntry>> Audit(int limit, CancellationToken cancellationToken = default);
}
