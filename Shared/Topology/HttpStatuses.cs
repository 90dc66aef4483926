using System.Globalization;

namespace ClusterPortal.Shared.Topology;

/// <summary>A list of HTTP status codes and ranges, separated by spaces: <c>200-299 302 401</c>.</summary>
public sealed class HttpStatuses
{
    private readonly List<(int First, int Last)> _ranges;

    private HttpStatuses(List<(int First, int Last)> ranges) => _ranges = ranges;

    public static HttpStatuses Success { get; } = new([(200, 299)]);

    /// <summary>Null unless it names at least one code, and only codes from 100 to 599.</summary>
    public static HttpStatuses? Parse(string text)
    {
        var ranges = new List<(int First, int Last)>();
        foreach (var word in text.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        {
            var ends = word.Split('-', 2);
            if (Code(ends[0]) is not { } first || Code(ends[^1]) is not { } last || last < first)
                return null;
            ranges.Add((first, last));
        }

        return ranges.Count > 0 ? new HttpStatuses(ranges) : null;
    }

    public bool Contains(int status) => _ranges.Exists(r => status >= r.First && status <= r.Last);

    private static int? Code(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var code) && code is >= 100 and <= 599 ? code : null;
}
