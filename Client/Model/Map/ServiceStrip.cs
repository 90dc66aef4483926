using ClusterPortal.Client.Model.Services;

namespace ClusterPortal.Client.Model.Map;

/// <summary>Services under the map: each in a row of its own, its real servers to the right, wrapped where they do not fit.</summary>
public static class ServiceStrip
{
    private const double ServiceWidth = 212;
    private const double ServerWidth = 178;
    private const double Height = 62;
    private const double Gap = 14;
    private const double Between = 28;

    /// <summary>Of more servers only those are drawn that need a look, and one box counts the rest.</summary>
    private const int Most = 15;

    /// <summary>And of more services only those of which a server needs a look.</summary>
    private const int MostServices = 8;

    /// <returns>The services that are drawn, and the place of a word about the others.</returns>
    public static (IReadOnlyList<MapService> Drawn, MapRest? Others) Of(IReadOnlyList<ServiceRow> all, double width, double top)
    {
        var rows = all.Count <= MostServices ? all : [.. all.Where(r => r.Servers.Any(s => s.Grade != "good")).Take(MostServices)];
        var perLine = Math.Max(1, (int)((width - ServiceWidth - Between + Gap) / (ServerWidth + Gap)));
        var placed = new List<MapService>();
        foreach (var row in rows)
        {
            var y = top;
            Box Place(int i) => new(ServiceWidth + Between + (i % perLine * (ServerWidth + Gap)), y + (i / perLine * (Height + Gap)), ServerWidth, Height);
            var shown = row.Servers.Count <= Most ? row.Servers : [.. row.Servers.Where(s => s.Grade != "good").Take(Most)];
            var servers = shown.Select((server, i) => new MapServer(Place(i), server.Remote, server.Grade, server.State, server.Weight)
            {
                Rate = RateOf(row, [server]),
            }).ToList();
            var rest = row.Servers.Count - shown.Count;
            var others = rest == 0 ? null : new MapRest(Place(shown.Count), rest);
            placed.Add(new MapService(new Box(0, y, ServiceWidth, Height), row.Name, row.Local, row.Scheduler, servers, others)
            {
                Rate = RateOf(row, row.Servers),
            });
            top = Place(Math.Max(0, shown.Count - (rest == 0 ? 1 : 0))).Bottom + Gap;
        }

        return (placed, all.Count == rows.Count ? null : new MapRest(new Box(0, top, ServiceWidth, Height), all.Count - rows.Count));
    }

    private static MapRate? RateOf(ServiceRow row, IReadOnlyList<ServerRow> servers) =>
        row.Fresh && servers.Any(server => server.Report?.Statistics is not null) && ServiceLoad.Of(servers) is var load
            ? new(load.Cps, load.InBps)
            : null;
}
