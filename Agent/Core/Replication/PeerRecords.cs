using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Core.Replication;

/// <summary>Remembers what each peer has stored, to recognise one whose disk has been restored from a backup or snapshot.</summary>
internal sealed class PeerRecords(StepContext step, ClusterConfig cluster, IReadOnlyList<PeerRecord> onDisk)
{
    /// <summary>Otherwise every write of a record would cost a further write for each peer.</summary>
    private static readonly TimeSpan WriteDelay = TimeSpan.FromSeconds(1);

    private readonly Dictionary<(string Register, string Node), PeerRecord> _known =
        onDisk.DistinctBy(record => (record.Register, record.Node)).ToDictionary(record => (record.Register, record.Node));

    /// <summary>When the changes must be written, unless another write takes them along.</summary>
    public Instant WriteAt { get; private set; } = Instant.Never;

    /// <summary>True while the peer may have forgotten a later record than it has now.</summary>
    /// <param name="isOfThisView">Its record was written in an installed view of both nodes, whose writer has read the latest.</param>
    public bool HasGoneBack(string register, int peer, (ulong Term, ulong Number) position, bool isStored, bool isOfThisView)
    {
        var key = (register, Node: cluster.Name(peer));
        var known = _known.GetValueOrDefault(key);
        var order = position.CompareTo((known?.Term ?? 0, known?.Number ?? 0));
        var wentBack = !isOfThisView && (order < 0 || known is { WentBack: true });
        if (wentBack && known is { WentBack: false })
        {
            (_known[key], WriteAt) = (known with { WentBack = true }, step.Now);
        }
        else if (!wentBack && isStored && (order != 0 || known is { WentBack: true }))
        {
            _known[key] = new PeerRecord(register, key.Node, position.Term, position.Number, WentBack: false);
            WriteAt = Instant.Min(WriteAt, step.Now + WriteDelay);
        }

        return wentBack;
    }

    /// <summary>For a write. Drops the entries of former nodes and registers.</summary>
    public IReadOnlyList<PeerRecord> Flush(Func<string, bool> isKept)
    {
        WriteAt = Instant.Never;
        foreach (var key in _known.Keys.Where(key => !isKept(key.Register) || !IsNode(key.Node)))
            _known.Remove(key);
        return [.. _known.Values];

        bool IsNode(string name) => cluster.Roster.IndexOf(name) is >= 0 and var node && cluster.Nodes.Contains(node);
    }
}
