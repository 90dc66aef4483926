using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Shared.Alerting;

/// <summary>
/// Keeps the start and the age of the outages that wait for their alert. A move hides an outage until the new owner has found it too,
/// and that must not count as a recovery.
/// </summary>
internal sealed class PendingOutages
{
    private const int MostSecondsHidden = 10;
    private const string Since = "since";

    private readonly Dictionary<(string Kind, string Subject), Pending> _pending = [];
    private long _look;

    public bool IsEmpty => _pending.Count == 0;

    /// <summary>Called once a second, with the faults that have no alert yet.</summary>
    public void Look(ClusterView view, IEnumerable<ClusterAlert> faults)
    {
        _look++;
        foreach (var fault in faults.Where(fault => fault.Kind is ProblemCode.ServiceDead or ProblemCode.NotServed))
        {
            var owner = OwnerOf(view, fault.Subject);
            if (!_pending.TryGetValue(Key(fault), out var outage) || !Continues(outage, owner))
                outage = new Pending(fault.Data[Since], owner, FirstLook: _look, LastLook: _look);
            _pending[Key(fault)] = outage with { LastLook = _look };
        }

        foreach (var (key, _) in _pending.Where(one => _look - one.Value.LastLook > MostSecondsHidden).ToList())
            _pending.Remove(key);
    }

    /// <summary>The fault with the start that it had before a move.</summary>
    public ClusterAlert Dated(ClusterAlert fault)
    {
        if (!_pending.TryGetValue(Key(fault), out var outage))
            return fault;
        return fault with { Data = new Dictionary<string, string>(fault.Data, StringComparer.Ordinal) { [Since] = outage.Start } };
    }

    /// <summary>The looks before this one since the outage began; 0 for any other fault.</summary>
    public int EarlierLooks(ClusterAlert fault) => _pending.TryGetValue(Key(fault), out var outage) ? (int)(_look - outage.FirstLook) : 0;

    private static (string, string) Key(ClusterAlert fault) => (fault.Kind, fault.Subject);

    private static string OwnerOf(ClusterView view, string subject) =>
        view.OwnerOf(view.Served.OfService(subject)?.Group ?? subject) ?? "";

    private bool Continues(Pending outage, string owner) => outage.LastLook == _look - 1 || outage.FirstOwner != owner;

    private sealed record Pending(string Start, string FirstOwner, long FirstLook, long LastLook);
}
