using System.Globalization;

namespace ClusterPortal.Benchmarks.Failover;

/// <summary>The figures, and how they are written down: as a table in Markdown.</summary>
public sealed class Report
{
    private readonly Dictionary<(TimeSpan Keepalive, string Fault), Dictionary<string, Series>> _series = [];

    public Dictionary<TimeSpan, AgentCosts> Costs { get; } = [];

    public Dictionary<TimeSpan, TimeSpan> FirstChange { get; } = [];

    /// <value>Sent in a second by all nodes.</value>
    public Dictionary<(TimeSpan Keepalive, string Contender), double> Heartbeats { get; } = [];

    public IReadOnlyList<TimeSpan> TimesToApply { get; set; } = [];

    public Series Of(TimeSpan keepalive, string fault, string contender)
    {
        if (!_series.TryGetValue((keepalive, fault), out var contenders))
            _series[(keepalive, fault)] = contenders = [];
        if (!contenders.TryGetValue(contender, out var series))
            contenders[contender] = series = new Series();
        return series;
    }

    public void Print(TextWriter to)
    {
        to.WriteLine(Machine.Describe());
        to.WriteLine();
        to.WriteLine("Client's gap in ms, min / median / max; (n) ARP requests that two nodes answered; ratio of the medians.");
        to.WriteLine("Deadtime is three keepalives. A killed agent is started again after a second, as systemd does; keepalived by hand after two deadtimes. A stopped daemon goes on when the address is served elsewhere; keepalived's, which keeps its address, after two deadtimes, and is started anew.");
        to.WriteLine();
        var rows = new List<string>();
        foreach (var ((keepalive, fault), contenders) in _series)
        {
            var product = contenders.GetValueOrDefault("ClusterPortal") ?? new Series();
            var keepalived = contenders.GetValueOrDefault("keepalived") ?? new Series();
            var ratio = product.Empty || keepalived.Empty ? "-" : (product.Median / keepalived.Median).ToString("0.00", CultureInfo.InvariantCulture);
            rows.Add($"{Seconds(keepalive)} | {fault} | {Cell(product)} | {Cell(keepalived)} | {ratio}");
        }

        var isFailback = rows.ToLookup(row => row.Contains("| failback", StringComparison.Ordinal));
        to.Write(Figures.Table("failover", "Keepalive | Fault | ClusterPortal | keepalived | Ratio", isFailback[false]));
        to.WriteLine(string.Concat(isFailback[true].Select(row => $"| {row} |\n")));
        to.WriteLine(Figures.Table("failover-timing", "Keepalive | Program | Silence survived, ms | Heartbeats a second",
            Heartbeats.Select(sent => TimingRow(sent.Key.Keepalive, sent.Key.Contender, sent.Value))));
        foreach (var (keepalive, costs) in Costs)
            to.WriteLine(FormattableString.Invariant($"Agent idle at keepalive {Seconds(keepalive)}: {costs.ResidentMegabytes.Max():0.0} MB resident, {costs.CpuPercent.Max():0.0} % of one processor (the highest of {costs.CpuPercent.Count})."));
        foreach (var (keepalive, took) in FirstChange)
            to.WriteLine(FormattableString.Invariant($"From power loss to the first event streamed by the portal at keepalive {Seconds(keepalive)}: {took.TotalMilliseconds:0} ms."));
        foreach (var took in TimesToApply)
            to.WriteLine(FormattableString.Invariant($"From saving a revision to the last agent's report of it: {took.TotalMilliseconds:0} ms."));
    }

    private static string TimingRow(TimeSpan keepalive, string contender, double heartbeats)
    {
        var interval = (int)keepalive.TotalMilliseconds;
        var silence = Silence.Survived(isOurs: contender == "ClusterPortal", interval, 3 * interval);
        return FormattableString.Invariant($"{Seconds(keepalive)} | {contender} | {silence} | {heartbeats:0}");
    }

    private static string Cell(Series series) => series.Twice == 0 ? $"{series}" : $"{series} ({series.Twice})";

    private static string Seconds(TimeSpan time) => FormattableString.Invariant($"{time.TotalSeconds:0.0##} s");
}
