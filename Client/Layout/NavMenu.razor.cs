using ClusterPortal.Client.Model;
using ClusterPortal.Client.Model.Fleet;
using ClusterPortal.Shared.Contracts;
using Microsoft.AspNetCore.Components;

namespace ClusterPortal.Client.Layout;

/// <summary>Pages of the portal and of the chosen cluster.</summary>
public sealed partial class NavMenu
{
    /// <summary>On a narrow screen the pages are folded away until asked for, and again on the next page.</summary>
    private bool _open;
    private string? _shown;

    [Parameter, EditorRequired]
    public Place Place { get; set; } = null!;

    [Parameter]
    public IReadOnlyList<string> Clusters { get; set; } = [];

    [Parameter]
    public MenuCluster? Cluster { get; set; }

    [Parameter]
    public int AlertCount { get; set; }

    /// <summary>See <see cref="AlertUrgency"/>.</summary>
    [Parameter]
    public string AlertGrade { get; set; } = "warn";

    [Parameter]
    public PortalUser? User { get; set; }

    /// <summary>Times are shown in UTC, not in the browser's zone.</summary>
    [Parameter]
    public bool Utc { get; set; }

    [Parameter]
    public EventCallback<bool> UtcChanged { get; set; }

    [Inject]
    private NavigationManager Navigation { get; set; } = null!;

    private string? ClusterName => Place.Cluster ?? Cluster?.Name;

    private string Grade => Cluster?.Grade ?? "unknown";

    protected override void OnParametersSet() => (_open, _shown) = (_open && _shown == Place.ReturnTo, Place.ReturnTo);

    private string AddressOf(MenuPage page) => page.AddressFrom(Place with { Cluster = ClusterName });

    private int CountOf(string entry) => entry switch
    {
        "Nav_Alerts" => AlertCount,
        "Nav_Services" => Cluster?.Services ?? 0,
        "Nav_Nodes" => Cluster?.Nodes ?? 0,
        _ => 0,
    };

    private void Switch(ChangeEventArgs change)
    {
        var section = Place.Cluster is null ? "map" : Place.Section;
        if (change.Value is string cluster)
            Navigation.NavigateTo(Moment.In(Place.To(cluster, section), Place.Past));
    }
}
