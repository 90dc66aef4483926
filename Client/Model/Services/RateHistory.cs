using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Model.Services;

/// <summary>New connections a second of each real server, as seen since a page was opened.</summary>
public sealed class RateHistory
{
    /// <summary>Six minutes at a reading every three seconds.</summary>
    public const int Points = 120;

    private readonly Dictionary<string, Queue<double>> _rates = new(StringComparer.Ordinal);
    private DateTimeOffset? _newest;

    /// <summary>Takes a row's figures once for each reading.</summary>
    public void Take(ServiceRow row)
    {
        var at = row.Report?.ReadAt ?? row.At;
        if (!row.Fresh || at == _newest)
            return;
        _newest = at;
        foreach (var server in row.Servers.Where(s => s.Report?.Statistics is not null))
        {
            if (!_rates.TryGetValue(server.Remote, out var rates))
                _rates[server.Remote] = rates = new Queue<double>();
            rates.Enqueue(server.Report!.Statistics!.ConnectionsPerSecond);
            if (rates.Count > Points)
                rates.Dequeue();
        }
    }

    /// <summary>Oldest first.</summary>
    public IReadOnlyCollection<double> Of(string remote) => _rates.GetValueOrDefault(remote) ?? [];
}
