using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Contracts;
using Microsoft.Extensions.Localization;

namespace ClusterPortal.Client.Model.Services;

/// <summary>Which lines each traffic chart has.</summary>
public static class TrafficCharts
{
    /// <param name="oneServer">The history was asked for one real server, so the service's total is left out.</param>
    public static IReadOnlyList<(string Title, IReadOnlyList<ChartLine> Lines)> Of(
        TrafficHistory history, bool oneServer, IStringLocalizer words)
    {
        ArgumentNullException.ThrowIfNull(history);
        var main = oneServer ? history.Servers[0] : history.Total;
        var (inward, outward) = (words.Say("Traffic_In"), words.Say("Traffic_Out"));
        List<(string, IReadOnlyList<ChartLine>)> charts =
        [
            (words.Say("Traffic_Connections"), WithTotal(s => s.ConnectionsPerSecond)),
            (words.Say("Traffic_Active"), WithTotal(s => s.ActiveConnections)),
            (words.Say("Traffic_Packets"), [new(inward, 0, main.InPacketsPerSecond), new(outward, 1, main.OutPacketsPerSecond)]),
            (words.Say("Traffic_Bytes"), [new(inward, 0, main.InBytesPerSecond), new(outward, 1, main.OutBytesPerSecond)]),
        ];
        if (history.Servers.Any(s => s.CheckMs.Any(ms => ms is not null)))
            charts.Add((words.Say("Traffic_Latency"), Servers(s => s.CheckMs)));
        return charts;

        List<ChartLine> Servers(Func<TrafficSeries, IReadOnlyList<double?>> of) =>
            [.. history.Servers.Select((server, i) => new ChartLine(server.RealServer!, i, of(server)))];

        List<ChartLine> WithTotal(Func<TrafficSeries, IReadOnlyList<double?>> of) =>
            oneServer ? Servers(of) : [new(words.Say("Traffic_Total"), -1, of(history.Total)), .. Servers(of)];
    }

    /// <summary>The steps in which no line has a value, each run as its first step and the one after its last.</summary>
    public static IReadOnlyList<int[]> Gaps(IReadOnlyList<ChartLine> lines)
    {
        ArgumentNullException.ThrowIfNull(lines);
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

    public static string Symbol(string kind) => kind switch { TrafficMark.Failover => "▼", TrafficMark.Revision => "◆", _ => "▽" };
}
