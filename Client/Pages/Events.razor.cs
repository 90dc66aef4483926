using ClusterPortal.Client.Model;
using ClusterPortal.Client.Model.Events;
using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Contracts;
using Microsoft.AspNetCore.Components;

namespace ClusterPortal.Client.Pages;

/// <summary>The history, filtered and paged, with the live tail on top.</summary>
public sealed partial class Events
{
    private readonly EventLog _log = new();
    private EventQuery _query = new();
    private string _text = "";
    private int _reads;

    [CascadingParameter]
    private DisplayZone Zone { get; set; } = DisplayZone.Utc;

    /// <summary>Without a filter; in the past, what had happened by then.</summary>
    private EventQuery All => new(At: Past);

    private bool IsFiltered => _query != All || _text.Length > 0;

    private EventSearch Search => new(_text, e => L.Event(e));

    protected override Task OnClusterAsync() => ClearAsync();

    protected override bool ShouldRender()
    {
        if (Past is null && Status is { } status)
            _log.Tail(status.RecentEvents, Search.Matches);
        return true;
    }

    private Task ClearAsync()
    {
        _text = "";
        return FilterAsync(All);
    }

    private async Task FilterAsync(EventQuery query)
    {
        _query = query;
        var read = ++_reads;
        var page = await Search.ReadAsync(query, q => Portal.Events(Cluster, q));
        if (read == _reads) // a long search may end after the one that replaced it
            _log.Load(query, page);
    }

    private async Task OlderAsync()
    {
        var older = _log.Query with { Cursor = _log.Cursor, Limit = EventSearch.PageSize };
        var read = _reads;
        var page = await Search.ReadAsync(older, q => Portal.Events(Cluster, q));
        if (read == _reads && older.Cursor == _log.Cursor)
            _log.Append(page);
    }

    private string? Shown(DateTimeOffset? at) => at is { } time ? Zone.Format(time, "yyyy-MM-dd'T'HH:mm") : null;

    /// <summary>A year that is still being typed leaves the filter alone, because drawing the field again would empty it.</summary>
    private Task RangeAsync(ChangeEventArgs change, Func<DateTimeOffset?, EventQuery> query) =>
        Moment.Read(change.Value as string) is { } typed ? FilterAsync(query(Zone.Instant(typed.DateTime)))
        : change.Value is "" ? FilterAsync(query(null))
        : Task.CompletedTask;
}
