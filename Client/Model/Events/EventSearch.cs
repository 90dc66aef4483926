using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Model.Events;

/// <summary>Finds events by the words that the page shows. The database has neither those sentences nor the reader's language.</summary>
internal sealed class EventSearch(string text, Func<ClusterEvent, string> sentence)
{
    public const int PageSize = 1_000;

    /// <summary>Pages that one step reads at most. Its cursor continues from there.</summary>
    private const int MostPages = 20;

    private readonly string[] _words = text.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);

    public bool Matches(ClusterEvent e)
    {
        if (_words.Length == 0)
            return true;
        var shown = $"{e.Node} {e.Kind} {sentence(e)}";
        return _words.All(word => shown.Contains(word, StringComparison.OrdinalIgnoreCase));
    }

    public async Task<EventPage> ReadAsync(EventQuery query, Func<EventQuery, Task<EventPage>> read)
    {
        if (_words.Length == 0)
            return await read(query);
        List<ClusterEvent> found = [];
        var (cursor, pages) = (query.Cursor, 0);
        do
        {
            var page = await read(query with { Cursor = cursor, Limit = PageSize });
            found.AddRange(page.Events.Where(Matches));
            cursor = page.Cursor;
        }
        while (cursor is not null && found.Count < query.Limit && ++pages < MostPages);
        return new(found, cursor);
    }
}
