using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Operations.Actions;

/// <summary>Lets a fault end an action only after it has lasted, because reports are late and some faults pass by themselves.</summary>
internal sealed class GracePeriod(TimeSpan length)
{
    /// <summary>A node that has just started, or whose failure was just cleared, becomes eligible within this time.</summary>
    public static readonly TimeSpan ForExclusion = TimeSpan.FromSeconds(30);

    private DateTimeOffset? _since;

    /// <summary>The fault, once every look of the period has shown one. Each look must ask this.</summary>
    public Sentence? Lasting(ClusterStatus now, Sentence? fault)
    {
        if (fault is null)
        {
            _since = null;
            return null;
        }

        _since ??= now.At;
        return now.At - _since >= length ? fault : null;
    }
}
