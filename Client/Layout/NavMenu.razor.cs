using ClusterPortal.Client.Model;
using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Contracts;
using Microsoft.AspNetCore.Components;

namespace ClusterPortal.Client.Layout;

/// <summary>Pages of the portal and of the chosen cluster, the language, the theme and the way out.</summary>
public sealed partial class NavMenu
{
    /// <summary>Pages of a cluster by what they are for: address, text and the letter after g.</summary>
    public static readonly IReadOnlyList<(string? Heading, IReadOnlyList<(string Section, string Key, string Letter)> Pages)> Sections =
    [
        (null, [("map", "Nav_Map", "m")]),
        ("Nav_History", [("failover", "Nav_Failover", "f"), ("events", "Nav_Events", "e"), ("operations", "Nav_Operations", "p")]),
        ("Nav_Change", [("what-if", "Nav_WhatIf", "w"), ("topology", "Nav_Topology", "t"), ("settings", "Nav_Settings", "s"), ("revisions", "Nav_Revisions", "r")]),
    ];

    /// <summary>Pages of the whole portal.</summary>
    public static readonly IReadOnlyList<(string Section, string Key, string Letter)> Portal =
        [("new", "Nav_New", "i"), ("access", "Nav_Access", "u"), ("audit", "Nav_Audit", "a"), ("help", "Nav_Help", "h")];

    /// <summary>On a narrow screen the pages are folded away until asked for, and again on the next page.</summary>
    private bool _open;
    private string? _shown;

    [Parameter, EditorRequired]
    public Place Place { get; set; } = null!;

    [Parameter]
    public IReadOnlyList<string> Clusters { get; set; } = [];

    [Parameter]
    public PortalUser? User { get; set; }

    /// <summary>Times are shown in UTC, not in the browser's zone.</summary>
    [Parameter]
    public bool Utc { get; set; }

    [Parameter]
    public EventCallback<bool> UtcChanged { get; set; }

    [Inject]
    private NavigationManager Navigation { get; set; } = null!;

    protected override void OnParametersSet() => (_open, _shown) = (_open && _shown == Place.ReturnTo, Place.ReturnTo);

    /// <summary>An admin of some clusters enrols their nodes and reads their audit log, but creates no cluster.</summary>
    private bool Offers(string section) => section switch
    {
        "new" => User?.ToRights().Everywhere == Roles.Admin,
        "access" or "audit" => User?.ToRights().Highest.Role == Roles.Admin,
        _ => true,
    };

    private RenderFragment Link(string href, string section, string key, string letter) => builder =>
    {
        builder.OpenElement(0, "a");
        builder.AddAttribute(1, "href", href);
        builder.AddAttribute(2, "data-key", letter);
        builder.AddAttribute(3, "aria-current", Place.MenuEntry == section ? "page" : null);
        builder.AddContent(4, L.Say(key));
        builder.OpenElement(5, "kbd");
        builder.AddAttribute(6, "aria-hidden", "true");
        builder.AddContent(7, "g " + letter);
        builder.CloseElement();
        builder.CloseElement();
    };

    private void Switch(ChangeEventArgs change)
    {
        if (change.Value is string cluster)
            Navigation.NavigateTo(Moment.In(Place.To(cluster, Place.Section), Place.Past));
    }
}
