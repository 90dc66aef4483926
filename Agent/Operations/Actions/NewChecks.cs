using ClusterPortal.Agent.Operations.Editing;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Actions;

/// <summary>Waits for health checks that are newer than a request. It compares only times of one director's own clock.</summary>
/// <param name="before">The cluster at the time of the request.</param>
internal sealed class NewChecks(ClusterView before)
{
    /// <summary>A rare check must not keep a whole node out of service.</summary>
    private static readonly TimeSpan DecidedWithin = TimeSpan.FromSeconds(30);

    /// <summary>When each director made its first report after the request. The one before it may be seconds old.</summary>
    private readonly Dictionary<string, DateTimeOffset> _firstReports = new(StringComparer.Ordinal);

    /// <summary>Null: the drained server has passed such a check on each director that gets its clients, or it needs none.</summary>
    public Sentence? UntilPassed(ClusterView view, ServiceServer one)
    {
        if (!NeedsCheck(one))
            return null;
        return DrainProgress.UntilSeen(view, one)
            ?? DrainProgress.Directors(view, one).Select(director => UntilPassed(director, one)).FirstOrDefault(wait => wait is not null);
    }

    /// <summary>Null: no director would give the drained server clients on the strength of an older check.</summary>
    public Sentence? UntilDecided(ClusterView view, ServiceServer one)
    {
        if (!NeedsCheck(one))
            return null;
        var undecided = DrainProgress.Directors(view, one).Where(director => TrustsOldCheck(director, one)).ToList();
        return undecided.Count == 0 ? null : (Sentence)$"{one.Name} stays drained until its next check";
    }

    private static bool NeedsCheck(ServiceServer one) => one.Server is { Drain: true, Weight: > 0 }
        && (one.Server.Check ?? one.Service.Check).Type is not (CheckType.On or CheckType.Off);

    private static CheckReport? CheckOf(NodeReport director, ServiceServer one) =>
        director.Checks.FirstOrDefault(check => check.Service == one.Service.Name && check.RealServer == one.Endpoint);

    private bool TrustsOldCheck(NodeReport director, ServiceServer one)
    {
        var since = FirstReportOf(director);
        if (director.At - since >= DecidedWithin)
            return false;
        return CheckOf(director, one) switch
        {
            { State: CheckState.Failing } => true,
            { State: CheckState.Up, At: { } at } => since is null || at < since,
            _ => false,
        };
    }

    private Sentence? UntilPassed(NodeReport director, ServiceServer one)
    {
        var since = FirstReportOf(director);
        var check = CheckOf(director, one);
        if (check is { State: CheckState.Down or CheckState.Failing })
            return $"{one.Name} stays drained while its check fails: {Sentence.Reported(check.Detail)}";
        if (check is { State: CheckState.Up } && check.At >= since)
            return null;
        return $"{one.Name} stays drained until its next check passes";
    }

    private DateTimeOffset? FirstReportOf(NodeReport director)
    {
        if (director.At != before.ReportOf(director.Node)?.At)
            _firstReports.TryAdd(director.Node, director.At);
        return _firstReports.TryGetValue(director.Node, out var at) ? at : null;
    }
}
