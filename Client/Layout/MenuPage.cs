using ClusterPortal.Client.Model;
using ClusterPortal.Client.Model.Manual;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Layout;

/// <summary>A page in the menu. The pages of one entry are its tabs, and the entry opens the first.</summary>
/// <param name="Entry">The key of the entry's text.</param>
/// <param name="Title">The key of the page's name.</param>
/// <param name="Letter">The key that follows g.</param>
public sealed record MenuPage(string Entry, string Section, string Title, string Letter, bool OfCluster = false)
{
    public static readonly IReadOnlyList<MenuPage> Fleet =
    [
        new("Nav_Overview", "", "Nav_Overview", "o"),
        new("Nav_Overview", "new", "Nav_New", "i"),
        new("Nav_Alerts", "alerts", "Nav_Alerts", "l"),
    ];

    public static readonly IReadOnlyList<MenuPage> Cluster =
    [
        new("Nav_Map", "map", "Nav_Map", "m", OfCluster: true),
        new("Nav_Services", "services", "Nav_Services", "v", OfCluster: true),
        new("Nav_Nodes", "nodes", "Nav_Nodes", "b", OfCluster: true),
        new("Nav_History", "incidents", "Nav_Incidents", "c", OfCluster: true),
        new("Nav_History", "events", "Nav_Events", "e", OfCluster: true),
        new("Nav_History", "operations", "Nav_Operations", "p", OfCluster: true),
        new("Nav_WhatIf", "what-if", "Nav_WhatIf", "w", OfCluster: true),
        new("Nav_Configuration", "topology", "Nav_Topology", "t", OfCluster: true),
        new("Nav_Configuration", "settings", "Nav_Settings", "s", OfCluster: true),
        new("Nav_Configuration", "alerting", "Nav_Alerting", "n", OfCluster: true),
        new("Nav_Configuration", "revisions", "Nav_Revisions", "r", OfCluster: true),
    ];

    public static readonly IReadOnlyList<MenuPage> Portal =
    [
        new("Nav_Administration", "access", "Nav_Access", "u"),
        new("Nav_Administration", "mail", "Nav_Mail", "x"),
        new("Nav_Administration", "audit", "Nav_Audit", "a"),
        new("Nav_Manual", ManualFiles.Root, "Nav_Manual", "d"),
        new("Nav_Manual", "help", "Nav_Help", "h"),
    ];

    public static readonly IReadOnlyList<MenuPage> All = [.. Fleet, .. Cluster, .. Portal];

    public string Icon => Entry switch
    {
        "Nav_Overview" => "layout-grid",
        "Nav_Alerts" => "bell",
        "Nav_Map" => "activity",
        "Nav_Services" => "split",
        "Nav_Nodes" => "server",
        "Nav_History" => "history",
        "Nav_WhatIf" => "flask-conical",
        "Nav_Configuration" => "file-code",
        "Nav_Administration" => "settings",
        _ => "book-open",
    };

    public static MenuPage? At(Place place) => All.FirstOrDefault(page => page.Section == place.Section switch
    {
        "groups" => "services",
        "connectivity" or "drift" => "nodes",
        "failover" => "incidents",
        "import" or "watch" or "adopt" => "new",
        var section => section,
    });

    public string AddressFrom(Place place) => Section switch
    {
        "" => Moment.In("./", place.Past),
        ManualFiles.Root => ManualLinks.OfPage(place.Section),
        _ => OfCluster && place.Cluster is { } cluster ? Moment.In(Place.To(cluster, Section), place.Past) : Section,
    };

    /// <summary>An admin of some clusters enrols their nodes and reads their audit log, but creates no cluster.</summary>
    public bool IsOfferedTo(PortalUser? user) => Section switch
    {
        "new" or "mail" => user?.ToRights().Everywhere == Roles.Admin,
        "access" or "audit" => user?.ToRights().Highest.Role == Roles.Admin,
        _ => true,
    };
}
