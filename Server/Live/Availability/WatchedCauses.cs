using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Outages;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Server.Live.Availability;

/// <summary>Tells why a VIP has left a watched node. Its agent sees that at once, but reads keepalived's log later.</summary>
internal sealed class WatchedCauses
{
    /// <summary>A fault that shows later than this is not what the VIP has left for.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(15);

    private readonly Dictionary<SignalKey, DateTimeOffset> _unexplained = [];

    /// <param name="reported">The facts of this look.</param>
    public List<StatusFact> Look(ClusterView view, IEnumerable<StatusFact> reported, DateTimeOffset now)
    {
        foreach (var fact in reported.Where(fact => fact.MovesWatchedVip))
        {
            if (fact.Value == SignalValue.Bad)
                _unexplained[fact.Key] = now;
            else
                _unexplained.Remove(fact.Key);
        }

        List<StatusFact> causes = [];
        foreach (var (key, leftAt) in _unexplained.ToList())
        {
            var fault = FaultOf(view, key.Node);
            if (fault is not null)
                causes.Add(new(key, SignalValue.Bad, SignalValue.Bad, now, now) { Detail = Sentence.Text(fault) });
            if (fault is not null || now - leftAt > Patience)
                _unexplained.Remove(key);
        }

        return causes;
    }

    private static Sentence? FaultOf(ClusterView view, string node) => view.ReportOf(node) switch
    {
        null => (Sentence)$"{node} has stopped reporting.",
        { CutOver.Watch: { Fault: { } fault, StateUnknown: not true } } => $"On {node}, {Sentence.Reported(fault)}.",
        _ => null,
    };
}
