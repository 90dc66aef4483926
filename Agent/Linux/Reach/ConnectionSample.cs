using System.Net;

namespace ClusterPortal.Agent.Linux.Reach;

/// <summary>Finds the new connections in successive readings of the beginning of one hash table.</summary>
internal sealed class ConnectionSample
{
    private HashSet<(IPEndPoint, IPEndPoint)>? _known;

    public bool WasWhole { get; private set; }

    public bool Had(ClientConnection one) => _known?.Contains((one.Vip, one.Client)) == true;

    public List<ClientConnection> Next(List<ClientConnection> reading, bool isWhole)
    {
        // When connections end, a reading gets further into the table than the last one did. What it finds there may be old.
        var end = _known is null ? 0 : WasWhole ? reading.Count : reading.FindLastIndex(Had);
        List<ClientConnection> marked = [.. reading.Select((one, i) => i < end && !Had(one) ? one with { IsNew = true } : one)];
        (_known, WasWhole) = ([.. reading.Select(one => (one.Vip, one.Client))], isWhole);
        return marked;
    }

    public void Clear() => (_known, WasWhole) = (null, false);
}
