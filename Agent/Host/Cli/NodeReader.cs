using System.Text.Json;
using System.Text.Json.Nodes;
using ClusterPortal.Agent.Host.Cli.Standalone;
using ClusterPortal.Agent.Host.Daemon.Changes;
using ClusterPortal.Agent.Host.Peers.Relay;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Operations.Planning;
using ClusterPortal.Agent.Operations.Readiness;
using ClusterPortal.Agent.Operations.WhatIf;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Verbs;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Cli;

/// <summary>Reads a cluster through the agent of this node, and from its disk.</summary>
internal sealed class NodeReader(string state, TimeProvider time) : IClusterReader
{
    public string Source => "agent";

    private StateDirectory Disk => StateDirectory.Open(state);

    public string? OwnNodeIn(string cluster) => Disk.ReadIdentity()?.Node;

    public Task<StatusReading> StatusAsync(bool withFailovers) => ReadAsync(() => NodeStatusSource.Read(state, withFailovers));

    public Task<DateTimeOffset?> TokenEndAsync() => Task.FromResult<DateTimeOffset?>(null);

    public Task<ClusterView> ViewAsync() => ReadAsync(View);

    public Task<JsonObject> TopologyAsync() => ReadAsync(() => StoredRevisions.Topology(Disk));

    public async Task<IEnumerable<ClusterVip>> VipsAsync()
    {
        var view = await ViewAsync();
        var vips = ClusterJudge.Owners(view).Concat(ClusterJudge.IdleAddresses(view));
        return vips.Select(vip => new ClusterVip(view.Status.Topology.Name, vip.Address, vip.Node));
    }

    public Task<JsonArray> EventsAsync(EventFilter filter) =>
        ReadAsync(() => new JsonArray([.. new MemberEvents(state, filter).Past().Select(Json)]));

    public Task FollowEventsAsync(EventFilter filter, Action<JsonNode> take) =>
        new MemberEvents(state, filter).FollowAsync(happened => take(Json(happened)), time);

    public Task<KnownRows> FailoversAsync() => ReadAsync(() =>
    {
        var view = View();
        var (history, gaps) = (FailoverHistory.Read(state, view.Status), new List<string>());
        if (history.Missing.Count > 0)
            gaps.Add($"The list may be incomplete. Not answering: {string.Join(", ", history.Missing)}.");
        if (view.IsObserved)
            gaps.Add("Only a portal records the failovers of the previous software.");
        var rows = JsonSerializer.SerializeToNode(history.Moves, ContractJson.Default.IReadOnlyListFailoverStory)!;
        return new KnownRows(rows.AsArray(), gaps);
    });

    public Task<JsonNode> ReadinessAsync() => ReadAsync(() =>
    {
        var status = StatusWithEvents();
        return JsonSerializer.SerializeToNode(ReadinessCheck.Of(status, status.Topology), ContractJson.Default.FailoverReadiness)!;
    });

    public Task<KnownRows> RevisionsAsync(int limit) => ReadAsync(() => StoredRevisions.Revisions(Disk, limit));

    public Task<JsonArray> ChangesAsync(long revision) => ReadAsync(() => StoredRevisions.Changes(Disk, revision));

    public async Task<JsonNode> ConnectionsAsync(string service, ConnectionFilter filter)
    {
        var status = (await ViewAsync()).Status;
        var query = new ConnectionQuery(status, new MemberChannel(Members.ThroughAgent(state), status));
        var answer = await query.ReadAsync(service, filter, CancellationToken.None);
        if (answer.Error is { } error)
            throw Failure(error);
        return JsonSerializer.SerializeToNode(answer.Value, ContractJson.Default.ConnectionList)!;
    }

    public Task<JsonNode> PreviewAsync(WhatIfQuestion question) => ReadAsync(() =>
    {
        var status = StatusWithEvents();
        if (FaultNames.UnknownNode(status.Topology, question) is { } unknown)
            throw Failure(unknown);
        if (FaultNames.UnknownServer(question.ServersLost, status.Topology, status.Topology) is { } server)
            throw Failure(server);
        var answer = new Prediction(status, status.Topology).Answer(question, null);
        return JsonSerializer.SerializeToNode(answer, ContractJson.Default.WhatIfAnswer)!;
    });

    public Task<(string Name, byte[] Content)> ReportAsync() => ReadAsync(() => NodeArchive.Pack(state, time.GetUtcNow()));

    public Task<(ClusterTopology Topology, ExportStamp Stamp)> ExportTopologyAsync(long? revision) =>
        ReadAsync(() => StoredRevisions.Export(Disk, revision, isJson: false));

    public Task<JsonArray> ExportFilesAsync(string format, long? revision) =>
        ReadAsync(() => StoredRevisions.ExportFiles(Disk, format, revision));

    private static JsonNode Json(ClusterEvent happened) => JsonSerializer.SerializeToNode(happened, ContractJson.Default.ClusterEvent)!;

    /// <summary>Gives a failure the form that the verbs know.</summary>
    private static Task<T> ReadAsync<T>(Func<T> read)
    {
        try
        {
            return Task.FromResult(read());
        }
        catch (AgentException e)
        {
            throw new CliException((ExitCode)e.ExitCode, e.Message) { IsTransient = e.ExitCode == ExitCodes.NotRunning };
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new CliException(ExitCode.Failed, $"{e.Message.TrimEnd('.')}. Check the disk, and run as root.");
        }
    }

    /// <summary>The exit code is the one that the same error of a portal leads to.</summary>
    private static CliException Failure(PortalError error)
    {
        var code = error.Code switch
        {
            Codes.Invalid => ExitCode.Invalid,
            Codes.NotFound => ExitCode.NotFound,
            Codes.Conflict => ExitCode.Conflict,
            _ => ExitCode.Unreachable,
        };
        return new(code, error.Problems is [var mistake, ..] ? mistake.Message : error.Message);
    }

    private ClusterView View() => ActionWatch.Look(state, []).View;

    /// <summary>A prediction takes the times of starts and stops from the events.</summary>
    private ClusterStatus StatusWithEvents() => Members.ThroughAgent(state).WithEvents(View().Status);
}
