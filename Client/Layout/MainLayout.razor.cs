using ClusterPortal.Client.Model;
using ClusterPortal.Client.Model.Fleet;
using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Routing;
using Microsoft.JSInterop;

namespace ClusterPortal.Client.Layout;

/// <summary>The frame of every page: navigation, the page, the keys.</summary>
public sealed partial class MainLayout : IDisposable
{
    private readonly Watch<IReadOnlyList<ClusterSummary>> _watch = new();
    private RetryingBoundary? _boundary;
    private Place _place = new(null, "", "/");
    private IReadOnlyList<string> _clusters = [];
    private MenuCluster? _cluster;
    private PortalUser? _user;
    private DisplayZone _browserZone = DisplayZone.Utc;
    private bool _utc;
    private int _alerts;
    private string _alertGrade = "plain";
    private HashSet<string> _outages = [with(StringComparer.Ordinal)];

    [Inject]
    private NavigationManager Navigation { get; set; } = null!;

    [Inject]
    private IPortal Portal { get; set; } = null!;

    [Inject]
    private IJSRuntime Script { get; set; } = null!;

    /// <summary>On the page of one cluster only that cluster counts, as in the tab's title.</summary>
    private bool IsOutage => _place.Cluster is { } cluster ? _outages.Contains(cluster) : _outages.Count > 0;

    public void Dispose()
    {
        Navigation.LocationChanged -= OnLocationChanged;
        _watch.Dispose();
    }

    protected override async Task OnInitializedAsync()
    {
        _place = Where();
        Navigation.LocationChanged += OnLocationChanged;
        _user = await Portal.WhoAmI();
        if (_user is null)
            return;
        _watch.Start(Portal.WatchClusters(), TakeClusters);
    }

    protected override void OnParametersSet() => _boundary?.Recover();

    protected override async Task OnAfterRenderAsync(bool firstRender)
    {
        if (!firstRender)
            return;
        await Script.InvokeVoidAsync("clusterPortal.showTheme");
        if (await Script.InvokeAsync<BrowserZone?>("clusterPortal.browserZone") is { } zone)
        {
            (_browserZone, _utc) = (DisplayZone.Of(zone.Name, zone.OffsetMinutes), zone.Utc);
            StateHasChanged();
        }
    }

    // The browser is told first, because scripts such as the charts read the choice from it when they are drawn again.
    private async Task ChooseUtcAsync(bool utc)
    {
        await Script.InvokeVoidAsync("clusterPortal.useUtc", utc);
        _utc = utc;
    }

    private Task TakeClusters(IReadOnlyList<ClusterSummary> clusters) => InvokeAsync(() =>
    {
        var names = clusters.Select(c => c.Cluster.Name).Order(StringComparer.Ordinal).ToList();
        var alerts = clusters.Sum(c => c.OpenAlerts.Count);
        var cluster = ClusterForMenu();
        var alertGrade = AlertUrgency.Of(clusters);
        var outages = clusters.Where(TabAlarm.Rings).Select(c => c.Cluster.Name).ToHashSet(StringComparer.Ordinal);
        var hasSameAlarms = alerts == _alerts && alertGrade == _alertGrade && outages.SetEquals(_outages);
        if (hasSameAlarms && cluster == _cluster && names.SequenceEqual(_clusters, StringComparer.Ordinal))
            return;
        _alertGrade = alertGrade;
        _outages = outages;
        _clusters = names;
        _alerts = alerts;
        _cluster = cluster;
        StateHasChanged();
    });

    private void OnLocationChanged(object? sender, LocationChangedEventArgs change) => _ = InvokeAsync(() =>
    {
        _place = Where();
        _cluster = ClusterForMenu();
        StateHasChanged();
    });

    /// <summary>On the pages of the whole portal, the menu keeps the cluster that was opened last.</summary>
    private MenuCluster? ClusterForMenu()
    {
        var name = _place.Cluster ?? _cluster?.Name;
        if (name is null || Portal.WatchCluster(name)?.Now is not { } status)
            return null;
        return new(name, ClusterView.Of(status).Verdict.Grade, status.Topology.VirtualServices.Count, status.Nodes.Count);
    }

    private Place Where() => Place.Of(Navigation.ToBaseRelativePath(Navigation.Uri));
}
