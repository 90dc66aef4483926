using System.Diagnostics.CodeAnalysis;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status.Diagnosis;

namespace ClusterPortal.Shared.Status;

/// <summary>
/// Dates the handovers that a node's readers have seen, so that one that lasts becomes critical. Unlike a portal, a node looks only
/// when it is asked.
/// </summary>
public sealed class HandoverMemory
{
    /// <summary>Longer than the usual interval between scrapes.</summary>
    private static readonly TimeSpan Lasts = TimeSpan.FromSeconds(90);

    private readonly Lock _lock = new();
    private (ClusterView View, List<ClusterProblem> Open)? _last;

    /// <summary>The same view, judged with what was seen before.</summary>
    [return: NotNullIfNotNull(nameof(now))]
    public ClusterView? Judge(ClusterView? now)
    {
        lock (_lock)
        {
            if (now is not { IsProvisional: true })
            {
                _last = null;
                return now;
            }

            // With another target it is another handover, although nobody has seen the end of the first.
            var known = _last is var (then, open) && (now.Status.At - then.Status.At).Duration() < Lasts
                ? open.FindAll(problem => then.Group(problem.Subject)?.Plan?.Target == now.Group(problem.Subject)?.Plan?.Target)
                : [];
            _last = (now, [.. now.Problems.Where(Handovers.IsPassing)
                .Select(problem => known.Find(old => old.Key == problem.Key) ?? problem with { Since = now.Status.At })]);
            return known is [] ? now : ClusterView.Of(now.Status with { Problems = known });
        }
    }
}
