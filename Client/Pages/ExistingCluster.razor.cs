using ClusterPortal.Client.Components;
using ClusterPortal.Client.Layout;
using ClusterPortal.Client.Model;
using ClusterPortal.Shared.Contracts;
using Microsoft.AspNetCore.Components;

namespace ClusterPortal.Client.Pages;

/// <summary>Gives the command with which a running cluster comes to this portal: to be watched, or to be adopted.</summary>
public sealed partial class ExistingCluster
{
    private readonly Watch<IReadOnlyList<ClusterSummary>> _watch = new();
    private IReadOnlyList<ClusterSummary> _clusters = [];
    private CreatedEnrollmentToken? _created;
    private PortalError? _error;
    private string _name = "";
    private int? _machines = 2;
    private bool _busy;

    [Inject]
    private IPortal Portal { get; set; } = null!;

    [Inject]
    private NavigationManager Navigation { get; set; } = null!;

    private bool Adopts => Place.Of(Navigation.ToBaseRelativePath(Navigation.Uri)).Section == "adopt";

    private (string Title, string Lead, string Name) Texts =>
        Adopts ? ("Adopt_Title", "Adopt_Lead", "Adopt_Name") : ("Watch_Title", "Watch_Lead", "Import_Name");

    /// <summary>The cluster exists once the first machine has run the command.</summary>
    private ClusterSummary? Arrived => _clusters.FirstOrDefault(one => one.Cluster.Name == _created?.Token.Cluster);

    public void Dispose() => _watch.Dispose();

    protected override void OnInitialized()
    {
        var feed = Portal.WatchClusters();
        _clusters = feed.Now;
        _watch.Start(feed, clusters =>
        {
            _clusters = clusters;
            return RefreshAsync();
        });
    }

    private async Task CreateAsync()
    {
        _busy = true;
        var kind = Adopts ? CommandKind.Adopt : CommandKind.Watch;
        var answer = await Portal.CreateSharedCommand(_name.Trim(), kind, _machines ?? 0, EnrolPanel.Minutes);
        _created = answer.Value;
        _error = answer.Error;
        _busy = false;
    }

    private async Task RevokeAsync(CreatedEnrollmentToken created)
    {
        _error = (await Portal.RevokeEnrollmentToken(created.Token.Id)).Error;
        if (_error is null)
            _created = null;
    }
}
