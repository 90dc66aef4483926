using System.Globalization;
using System.Text;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Monitoring;

/// <summary>
/// One scrape in Prometheus's text format, made line by line so that it is never held whole. The portal and the agent both use it:
/// System.Diagnostics.Metrics is not in the native agent, and its exporters keep every series that has ever existed.
/// </summary>
public sealed class MetricText
{
    public const string ContentType = "text/plain; version=0.0.4; charset=utf-8";

    public const string OmittedName = "clusterportal_omitted_series";

    /// <summary>Of one metric, for one node or cluster.</summary>
    public const int MostSeries = 10_000;

    private const int LongestLabel = 256;

    private readonly StringBuilder _series = new();
    private readonly HashSet<string> _written = new(StringComparer.Ordinal);
    private long _omitted;

    /// <value>Replaces half a surrogate pair instead of throwing.</value>
    public static Encoding Encoding { get; } = new UTF8Encoding(encoderShouldEmitUTF8Identifier: false);

    /// <param name="identify">The labels that all series of a subject have.</param>
    public IEnumerable<string> Lines<T>(
        IEnumerable<Metric<T>> metrics, IReadOnlyList<T> subjects, Func<T, (string Name, string Value)[]> identify) =>
        metrics.SelectMany(metric => subjects.SelectMany(subject => Series(metric.Name, identify(subject), metric.Read(subject)))
            .Select((line, i) => i == 0 ? $"# HELP {metric.Name} {metric.Help}\n# TYPE {metric.Name} {metric.Type}\n{line}" : line));

    /// <summary>Comes last: it counts what the lines before it have left out.</summary>
    public IEnumerable<string> End() =>
        Lines<MetricText>([new(OmittedName, "Series left out of this scrape by the limit", t => [new(t._omitted)])], [this], _ => []);

    private IEnumerable<string> Series(string name, (string Name, string Value)[] identity, IEnumerable<Sample> samples)
    {
        _written.Clear();
        foreach (var sample in samples)
        {
            if (sample.Value is not { } value || !double.IsFinite(value))
                continue;
            if (_written.Count == MostSeries)
                _omitted++;
            else if (Name(name, [.. identity, .. sample.Labels]) is var series && _written.Add(series)) // scrapers reject a repeated one
                yield return string.Create(CultureInfo.InvariantCulture, $"{series} {value}\n");
        }
    }

    private string Name(string name, ReadOnlySpan<(string Name, string Value)> labels)
    {
        _series.Clear().Append(name);
        for (var i = 0; i < labels.Length; i++)
        {
            _series.Append(i == 0 ? '{' : ',').Append(labels[i].Name).Append("=\"");
            foreach (var c in ProblemLimits.Cut(labels[i].Value ?? "", LongestLabel))
            {
                if (c is '\\' or '"' or '\n')
                    _series.Append('\\');
                _series.Append(c == '\n' ? 'n' : c);
            }

            _series.Append('"');
        }

        return _series.Append(labels.IsEmpty ? "" : "}").ToString();
    }
}
