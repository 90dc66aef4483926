using ClusterPortal.EndToEnd.Tests.Look;
using Microsoft.Playwright;

namespace ClusterPortal.EndToEnd.Tests;

/// <summary>Two of the tour's views, that between them have both themes, languages and widths; <c>./portal look</c> shows all of them.</summary>
[Collection(DemonstrationCollection.Name)] // after the others, not beside them
[Trait("Retry", "allowed")]
public sealed class LookTests
{
    private static readonly View Phone = new(ColorScheme.Dark, "zh-Hans", 390);

    [Fact]
    [Trait("Suite", "soak")]
    public Task Every_page_is_whole_and_accessible() => LookAsync(new View(ColorScheme.Light, "en", 1440), Stop.All);

    /// <summary>Each page once: what it shows in other states has been seen on the desk.</summary>
    [Fact]
    [Trait("Suite", "soak")]
    public Task So_it_is_in_the_dark_in_Chinese_and_on_a_phone() => LookAsync(Phone, Stop.All.DistinctBy(stop => stop.Name.Split('-')[0]));

    [Fact]
    [Trait("Suite", "extended")]
    public Task The_main_pages_are_whole_and_accessible() =>
        LookAsync(Phone, Stop.All.Where(stop =>
            stop.Name is "overview" or "map" or "groups" or "service" or "services-many" or "topology-plan" or "yaml"));

    private static async Task LookAsync(View view, IEnumerable<Stop> stops)
    {
        await using var portal = await SamplePortal.StartAsync();
        var tour = new Tour(portal.Address, Path.Combine(AppContext.BaseDirectory, "look"));
        var found = await tour.GoAsync(view, stops);
        Assert.True(found.Count == 0, string.Join("\n", found));
    }
}
