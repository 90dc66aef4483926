using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Contracts;
using Microsoft.Extensions.Localization;

namespace ClusterPortal.Client.Model.Services;

/// <summary>Which lines each traffic chart has.</summary>
public static class TrafficCharts
{
    /// <param name="oneServer">The history was asked for one real server, so the service's total is left out.</param>
    public static IReadOnlyList<ChartLine> Of(
        TrafficHistory history, TrafficMeasure measure, ServiceRow service, bool oneServer, IStringLocalizer words)
    {
        var main = oneServer ? history.Servers[0] : history.Total;
        var remotes = service.Servers.Select(server => server.Remote)
            .Union(history.Servers.Select(server => server.RealServer!), StringComparer.Ordinal).ToList();
        return measure switch
        {
            TrafficMeasure.Connections => WithTotal(series => series.ConnectionsPerSecond),
            TrafficMeasure.Active => WithTotal(series => series.ActiveConnections),
            TrafficMeasure.Packets => InAndOut(main.InPacketsPerSecond, main.OutPacketsPerSecond),
            TrafficMeasure.Bytes => InAndOut(main.InBytesPerSecond, main.OutBytesPerSecond),
            _ => Servers(series => series.CheckMs),
        };

        List<ChartLine> InAndOut(IReadOnlyList<double?> inward, IReadOnlyList<double?> outward) =>
            [new(words.Say("Traffic_In"), 0, inward), new(words.Say("Traffic_Out"), 1, outward)];

        List<ChartLine> Servers(Func<TrafficSeries, IReadOnlyList<double?>> of) =>
        [
            .. from server in history.Servers
               let place = remotes.IndexOf(server.RealServer!)
               orderby place
               select new ChartLine(service.TitleOf(server.RealServer!), place % ChartLine.Colours, of(server)),
        ];

        List<ChartLine> WithTotal(Func<TrafficSeries, IReadOnlyList<double?>> of) =>
            oneServer ? Servers(of) : [.. Servers(of), new(words.Say("Traffic_Total"), ChartLine.Total, of(history.Total))];
    }

    /// <summary>The steps in which no line has a value, each run as its first step and the one after its last.</summary>
    public static IReadOnlyList<int[]> Gaps(IReadOnlyList<ChartLine> lines)
    {
        var gaps = new List<int[]>();
        foreach (var step in Enumerable.Range(0, lines[0].Values.Count).Where(i => lines.All(line => line.Values[i] is null)))
        {
            if (gaps is [.., var last] && last[1] == step)
                last[1]++;
            else
                gaps.Add([step, step + 1]);
        }

        return gaps;
    }
}
