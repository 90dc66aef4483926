using ClusterPortal.Client.Model;
using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using Microsoft.AspNetCore.Components;

namespace ClusterPortal.Client.Pages;

/// <summary>Every cluster, the worst first; with <c>?at=</c> as they stood at a moment of the past.</summary>
public sealed partial class Overview
{
    private readonly Watch<IReadOnlyList<ClusterSummary>> _watch = new();
    private readonly Dictionary<string, ClusterStatus> _pastStatuses = new(StringComparer.Ordinal);
    private IReadOnlyList<ClusterSummary>? _clusters;
    private IDisposable? _beat;
    private DateTimeOffset? _past;
    private bool _mayCreate;

    [SupplyParameterFromQuery(Name = Moment.Parameter)]
    public string? At { get; set; }

    [Inject]
    private IPortal Portal { get; set; } = null!;

    [Inject]
    private Pulse Pulse { get; set; } = null!;

    /// <summary>Ages are counted up to here.</summary>
    private DateTimeOffset Now => _past ?? Pulse.Now;

    public void Dispose()
    {
        _watch.Dispose();
        _beat?.Dispose();
    }

    protected override async Task OnInitializedAsync() => _mayCreate = (await Portal.WhoAmI())?.ToRights().Everywhere == Roles.Admin;

    protected override async Task OnParametersSetAsync()
    {
        var past = Moment.Read(At);
        if (_clusters is not null && past == _past)
            return;
        _past = past;
        _watch.Stop();
        _beat ??= Pulse.Every(() => _ = RefreshAsync());
        var feed = Portal.WatchClusters();
        if (past is { } moment)
        {
            _clusters = await ThenAsync(feed.Now, moment);
            return;
        }

        _clusters = feed.Now;
        _watch.Start(feed, clusters =>
        {
            _clusters = clusters;
            return RefreshAsync();
        });
    }

    /// <summary>Clusters of which something is kept of that time.</summary>
    private async Task<IReadOnlyList<ClusterSummary>> ThenAsync(IReadOnlyList<ClusterSummary> clusters, DateTimeOffset at)
    {
        var then = new List<ClusterSummary>();
        foreach (var cluster in clusters)
        {
            if (await Portal.StatusAt(cluster.Cluster.Name, at) is not { } status)
                continue;
            then.Add(ClusterJudge.Summary(status, status.At));
            _pastStatuses[cluster.Cluster.Name] = status;
        }

        return ClusterJudge.WorstFirst(then);
    }

    /// <summary>Null if the cluster has just been deleted.</summary>
    private ClusterStatus? StatusOf(string cluster) =>
        _past is null ? Portal.WatchCluster(cluster)?.Now : _pastStatuses.GetValueOrDefault(cluster);

    private IEnumerable<FailoverStory> FailoversOf(string cluster) => StatusOf(cluster)?.Failovers ?? [];

    private string Alerts() =>
        _clusters!.Sum(c => c.OpenAlerts.Count) is > 0 and var open ? L.Say("Overview_Alerts", ("n", open)) : L.Say("Overview_NoAlerts");

    private string Summary()
    {
        var troubled = _clusters!.Count(c => c.Verdict.Grade != "good");
        return troubled == 0
            ? L.Say("Overview_AllWell", ("n", _clusters!.Count))
            : L.Say("Overview_Troubled", ("n", troubled), ("total", _clusters!.Count));
    }
}
