using System.Net;

namespace ClusterPortal.Agent.Linux.Reach;

/// <summary>Finds the new connections in successive readings of the beginning of one hash table.</summary>
internal sealed class ConnectionSample
{
    private HashSet<(IPEndPoint, IPEndPoint)>? _known;
    private bool _wasWhole;

    /// <summary>The last reading shows that the connection was not open.</summary>
    public bool Lacked(ClientConnection one) => _wasWhole && !_known!.Contains((one.Vip, one.Client));

    public List<ClientConnection> Next(List<ClientConnection> reading, bool isWhole)
    {
        // When connections end, a reading gets further into the table than the last one did. What it finds there may be old.
        var end = _known is null ? 0 : _wasWhole ? reading.Count : reading.FindLastIndex(one => _known.Contains((one.Vip, one.Client)));
        List<ClientConnection> marked =
            [.. reading.Select((one, i) => i < end && !_known!.Contains((one.Vip, one.Client)) ? one with { IsNew = true } : one)];
        (_known, _wasWhole) = ([.. reading.Select(one => (one.Vip, one.Client))], isWhole);
        return marked;
    }

    public void Clear() => (_known, _wasWhole) = (null, false);
}
