using System.Globalization;
using System.Text.RegularExpressions;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Agent.Operations.WhatIf;

/// <summary>Leases that were granted under a longer deadtime. The simulation starts without them.</summary>
internal static partial class KnownLeases
{
    /// <summary>Until the last has expired; null: there is none. Agents give the time only in their warning.</summary>
    public static int? SecondsLeft(ClusterStatus status) => ClusterView.Of(status).Deciding.SelectMany(report => report.Warnings)
        .Where(warning => NodeWarning.CodeOf(warning) is NodeWarning.LongLease or NodeWarning.FailoverDelayed)
        .Select(warning => Seconds().Match(warning)).Where(match => match.Success)
        .Max(match => (int?)int.Parse(match.ValueSpan, CultureInfo.InvariantCulture));

    /// <summary>The wait for the lease takes the place of deadtime. An owner that is only cut off serves meanwhile.</summary>
    public static WhatIfAnswer AddTo(WhatIfAnswer answer, WhatIfQuestion question, ClusterStatus status)
    {
        if (question is { NodesLost: [], Cuts: [] } || SecondsLeft(status) is not { } left)
            return answer;
        var note = Sentence.Text($"A failover first waits up to {left} s for leases from a longer deadtime. The timeline omits that wait.");
        return answer with { Groups = [.. answer.Groups.Select(Delayed)], Notes = [.. answer.Notes, note] };

        PredictedGroup Delayed(PredictedGroup group) =>
            group is { GapMs: { } gap, Before: { } owner } && question.NodesLost.Contains(owner, StringComparer.Ordinal)
                ? group with { GapMs = Math.Max(gap, (left * 1_000.0) + Math.Max(0, gap - status.Topology.Timing.DeadtimeMs)) }
                : group;
    }

    [GeneratedRegex(@"(?<= )[0-9]{1,9}(?= s\.)", RegexOptions.None, matchTimeoutMilliseconds: 1000)]
    private static partial Regex Seconds();
}
