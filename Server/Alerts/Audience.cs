using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live;
using ClusterPortal.Shared.Alerting;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Alerts;

/// <summary>Who gets a cluster's alerts, and in which language. It answers from memory, so it also works while the disk is full.</summary>
public sealed class Audience(AlertSettingsStore store, LiveClusters live) : IDisposable
{
    private readonly SemaphoreSlim _reading = new(1, 1);
    private volatile AlertSettings _settings = AlertSettings.Initial;

    public AlertSettings Settings => _settings;

    public IReadOnlyList<Recipient> Defaults => [.. _settings.DefaultRecipients.Select(Recipient.At)];

    /// <param name="topology">Null: the cluster has been deleted.</param>
    public IReadOnlyList<Recipient> Of(ClusterTopology? topology)
    {
        if (topology is null)
            return [];
        var own = Recipient.Of(topology);
        return own.Count > 0 ? own : Defaults;
    }

    /// <summary>One reading at a time, so that older settings never replace newer ones.</summary>
    public async Task ReadAsync(CancellationToken cancellationToken)
    {
        await _reading.WaitAsync(cancellationToken);
        try
        {
            _settings = await store.ReadAsync(cancellationToken);
            live.ShowDefaultRecipients([.. Defaults.Select(to => to.Shown)]);
        }
        finally
        {
            _reading.Release();
        }
    }

    public void Dispose() => _reading.Dispose();
}
