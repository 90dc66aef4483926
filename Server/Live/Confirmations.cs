using ClusterPortal.Shared.Status;

namespace ClusterPortal.Server.Live;

/// <summary>
/// When each node of a cluster last said that its report is its state. It changes in place, because every replica does this for every
/// agent of the fleet every other second. Not thread-safe.
/// </summary>
public sealed class Confirmations
{
    private (string Node, int Hash, DateTimeOffset At)[] _nodes = [];

    public DateTimeOffset? Newest => _nodes.Max(node => (DateTimeOffset?)node.At);

    /// <summary>Null: it has not reported.</summary>
    public DateTimeOffset? Of(string node) => IndexOf(node) is >= 0 and var i ? _nodes[i].At : null;

    public void Reported(string node, DateTimeOffset at)
    {
        if (IndexOf(node) is >= 0 and var i)
            _nodes[i].At = at;
        else
            _nodes = [.. _nodes, (node, StringComparer.Ordinal.GetHashCode(node), at)];
    }

    /// <returns>False: it has not reported, or something later is known.</returns>
    public bool Confirm(string node, DateTimeOffset at)
    {
        if (IndexOf(node) is not (>= 0 and var i) || at <= _nodes[i].At)
            return false;
        _nodes[i].At = at;
        return true;
    }

    /// <summary>See <see cref="StateMark.Fresh"/>.</summary>
    public long FreshAt(DateTimeOffset now)
    {
        long fresh = 0;
        foreach (var (_, hash, at) in _nodes)
            fresh += now - at <= Freshness.ReportBound ? hash : 0;
        return fresh;
    }

    private int IndexOf(string node)
    {
        for (var i = 0; i < _nodes.Length; i++)
        {
            if (_nodes[i].Node == node)
                return i;
        }

        return -1;
    }
}
