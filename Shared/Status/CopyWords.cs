using System.Globalization;

namespace ClusterPortal.Shared.Status;

/// <summary>The copies and attributes of coordinated clones, as <c>status</c> prints them.</summary>
public static class CopyWords
{
    public static IEnumerable<string> Copies(ClusterView view) =>
        from copy in view.Reports.SelectMany(report => CopyView.On(view, report))
        let role = copy.Running is not { } running ? null
            : $"{(running.Primary ? "primary" : "secondary")}, score {running.Score?.ToString(CultureInfo.InvariantCulture) ?? "none"}"
        select $"{copy.Resource} on {copy.Node}: {string.Join(", ", new[] { role, copy.State?.Replace('-', ' ') }.OfType<string>())}";

    public static IEnumerable<string> Attributes(ClusterView view) =>
        view.Attributes.Select(one => $"{one.Node ?? "cluster"} {one.Name}={one.Value} ({one.Lifetime})");
}
