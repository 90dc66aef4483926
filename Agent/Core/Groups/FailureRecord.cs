using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Groups;

/// <summary>The failures of one group on this node.</summary>
internal sealed class FailureRecord
{
    /// <summary>Retries in a row that led to the current start. They count again if it fails soon, so that the back-off grows.</summary>
    private int _retries;

    public int Count { get; private set; }

    /// <summary>The declared migration threshold.</summary>
    public int Threshold { get; set; } = 1;

    public Instant At { get; private set; } = Instant.Past;

    /// <summary>The one that failed last; null if an earlier process counted the failure.</summary>
    public string? Resource { get; private set; }

    public Sentence? Error { get; set; }

    /// <summary>A program that had started has failed, and not for a fault of this node. So the group could start here again.</summary>
    public bool HasCrashed { get; set; }

    /// <summary>For the report: the failure that the current start follows. That start has reset the error, and maybe the count.</summary>
    public (Sentence Error, int Count)? Retried { get; private set; }

    /// <summary>Only fencing this node ends what the group runs.</summary>
    public bool FenceMe { get; set; }

    /// <summary>Outlasts <see cref="Clear"/>, because neither a timeout nor a link's return shows that clients get answers.</summary>
    public ServedYield? Yield { get; set; }

    public bool StopsEverywhere => Count == GroupEntry.StoppedByFailure;

    /// <summary>A start at or above the migration threshold is a retry: no other node was left.</summary>
    public void BeginStart(bool idle)
    {
        Retried = Error is not null && Count > 0 ? (Error, Count) : null;
        if (idle && Count >= Threshold && !StopsEverywhere)
            (_retries, Count) = (Count - Threshold + 1, 0);
        Error = null;
    }

    public void CompleteStart() => (Error, Retried) = (null, null);

    /// <summary>Returns the number of retries that led to the run that failed.</summary>
    /// <param name="wasStable">It had run for <see cref="Backoff.Stable"/>.</param>
    public int Add(int failures, string resource, Sentence error, bool wasStable, Instant now)
    {
        if (wasStable)
            _retries = 0;
        var (count, retries) = ((long)Count + failures, _retries);
        if (count >= Threshold)
            (count, _retries) = (count + retries, 0);
        (Count, At, Resource, Error) = ((int)Math.Min(GroupEntry.StoppedByFailure - 1L, count), now, resource, error);
        return retries;
    }

    /// <summary>For <c>onFail: stop</c>.</summary>
    public void StopEverywhere() => Count = GroupEntry.StoppedByFailure;

    public void Restore(int count, string? resource, Instant at) => (Count, Resource, At) = (count, resource, at);

    public void Clear() => (Count, _retries, Error, Retried, FenceMe) = (0, 0, null, null, false);
}
