using ClusterPortal.EndToEnd.Tests.Look;

// scroll: how smoothly long tables scroll.
if (args is ["scroll"])
{
    await using var sample = await SamplePortal.StartAsync();
    await Scroll.MeasureAsync(sample.Address, Console.Out);
    return 0;
}

if (args is ["pictures", var images])
{
    await ManualPictures.TakeAsync(images);
    return 0;
}

// ./portal look FOLDER [PAGE|VIEW...]: pictures of the pages in the views named, or in all, and what is wrong with them.
if (args is not ["look", var folder, .. var names])
{
    await Console.Error.WriteLineAsync("usage: look FOLDER [PAGE|VIEW...] | pictures FOLDER | scroll");
    return 2;
}

await using var portal = await SamplePortal.StartAsync();
var tour = new Tour(portal.Address, folder);
var stops = Named(Stop.All, s => s.Name);
var views = Named(View.All, v => v.ToString());
var faults = 0;
foreach (var view in views)
{
    foreach (var fault in await tour.GoAsync(view, stops))
    {
        await Console.Out.WriteLineAsync(fault);
        faults++;
    }
}

await Console.Out.WriteLineAsync($"{stops.Count * views.Count} pictures in {Path.GetFullPath(folder)}, {faults} faults");
return faults == 0 ? 0 : 1;

// Those whose names were given; all, when none was.
List<T> Named<T>(IReadOnlyList<T> all, Func<T, string> name)
{
    var chosen = all.Where(one => names.Contains(name(one), StringComparer.Ordinal)).ToList();
    return chosen.Count == 0 ? [.. all] : chosen;
}
