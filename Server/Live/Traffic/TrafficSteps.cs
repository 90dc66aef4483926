using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Live.Traffic;

/// <summary>Sorts stored periods into the equal steps of a chart.</summary>
internal sealed class TrafficSteps(TimeRange range, TimeSpan step)
{
    private const int MostServers = 8;

    private readonly TrafficSum?[] _steps = new TrafficSum?[(int)Math.Ceiling((range.To - range.From) / step)];
    private readonly Dictionary<string, List<TimeRange>> _checked = new(StringComparer.Ordinal);

    /// <summary>Oldest first.</summary>
    public void Add(DateTimeOffset at, TimeSpan length, TrafficSum sum)
    {
        if (sum.Samples == 0)
            return;
        (_steps[(int)((at - range.From).Ticks / step.Ticks)] ??= new()).Append(sum);
        foreach (var (name, values) in sum.Values.Where(v => v.Key != TrafficSum.Service))
        {
            if (!_checked.TryGetValue(name, out var ranges))
                _checked[name] = ranges = [];
            if (values.Checked == 0)
                continue;
            if (ranges is [.., var last] && last.To >= at)
                ranges[^1] = last with { To = at + length };
            else
                ranges.Add(new(at, at + length));
        }
    }

    /// <param name="realServer">Null: the busiest.</param>
    public TrafficHistory History(string? realServer)
    {
        var shown = realServer is not null ? [realServer]
            : _checked.Keys.OrderByDescending(name => _steps.Sum(s => s?.Values.GetValueOrDefault(name).InPackets ?? 0))
                .ThenBy(name => name, StringComparer.Ordinal).Take(MostServers).Order(StringComparer.Ordinal).ToList();
        return new(range.From, (int)step.TotalSeconds, Series(TrafficSum.Service) with { RealServer = null }, [.. shown.Select(Series)])
        {
            RealServers = [.. _checked.OrderBy(c => c.Key, StringComparer.Ordinal).Select(c => new ObservedServer(c.Key, c.Value))],
        };
    }

    private TrafficSeries Series(string name)
    {
        return new(name, Mean(v => v.Connections), Mean(v => v.Active), Mean(v => v.InPackets), Mean(v => v.OutPackets),
            Mean(v => v.InBytes), Mean(v => v.OutBytes), [.. _steps.Select(s => s is null ? null : CheckMs(s, name))]);

        double?[] Mean(Func<TrafficValues, double> sum) => [.. _steps.Select(s =>
            s is not null && s.Values.TryGetValue(name, out var v) ? Math.Round(sum(v) / s.Samples, 3) : (double?)null)];
    }

    /// <summary>For the whole service: the mean of all its servers.</summary>
    private static double? CheckMs(TrafficSum sum, string name)
    {
        var values = name == TrafficSum.Service
            ? sum.Values.Values.Aggregate(default(TrafficValues), (all, one) => all.Add(one))
            : sum.Values.GetValueOrDefault(name);
        return values.Passed > 0 ? Math.Round((double)values.CheckMs / values.Passed, 3) : null;
    }
}
