namespace ClusterPortal.EndToEnd.Tests.Look;

/// <summary>The pages that set up a cluster and its alerts.</summary>
public static class SetupStops
{
    private const string Pair = "/clusters/web-pair/";

    public static readonly IReadOnlyList<Stop> All =
    [
        new("map-new", "/clusters/fresh/map", page => page.Locator(".enrol button").First.ClickAsync()),
        new("alerting", Pair + "alerting"),
        new("alerts", "/alerts"),
        new("new", "/new"),
        new("import", "/import"),
    ];
}
