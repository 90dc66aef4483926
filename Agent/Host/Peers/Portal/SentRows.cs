using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Peers.Portal;

/// <summary>A long list as the portal has it.</summary>
/// <param name="lines">How many lines of a table a row stands for; a line is 200 to 400 bytes of JSON.</param>
/// <param name="sameNews">Two rows differ in nothing that cannot wait.</param>
internal sealed class SentRows<T>(Func<T, int> lines, Func<T, T, bool> sameNews)
    where T : class
{
    /// <summary>Events wait for one message at most.</summary>
    public const int LinesPerMessage = 200;

    /// <summary>Of rows without news.</summary>
    private const int LinesPerSecond = 1_000;

    private readonly List<T> _sent = [];
    private int _turn;
    private double _credit;

    /// <summary>What brings the portal's list up to date; at least one, for the length.</summary>
    public List<ListPatch<T>> Patches(IReadOnlyList<T> rows, TimeSpan elapsed)
    {
        if (_sent.Count > rows.Count)
            _sent.RemoveRange(rows.Count, _sent.Count - rows.Count);
        var (first, due) = TakeTurn(rows, elapsed);
        var (patches, patch, size) = (new List<ListPatch<T>>(), new List<ListRow<T>>(), 0);
        foreach (var (position, row) in rows.Index())
        {
            if (position == _sent.Count)
                _sent.Add(row);
            else if (ReferenceEquals(_sent[position], row) || ((position - first + rows.Count) % rows.Count >= due && sameNews(_sent[position], row)))
                continue;
            if (size > 0 && size + lines(row) > LinesPerMessage)
            {
                patches.Add(new(rows.Count, patch));
                (patch, size) = ([], 0);
            }

            patch.Add(new(position, _sent[position] = row));
            size += lines(row);
        }

        return [.. patches, new(rows.Count, patch)];
    }

    /// <summary>The rows whose turn it is, around the end of the list.</summary>
    private (int First, int Count) TakeTurn(IReadOnlyList<T> rows, TimeSpan elapsed)
    {
        var (first, count) = (_turn % Math.Max(1, rows.Count), 0);
        for (_credit = Math.Min(_credit + (LinesPerSecond * elapsed.TotalSeconds), LinesPerSecond); _credit > 0 && count < rows.Count; count++)
            _credit -= lines(rows[(first + count) % rows.Count]);
        _turn = first + count;
        return (first, count);
    }
}
