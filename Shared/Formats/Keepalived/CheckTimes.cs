using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Keepalived;

/// <summary>Times of checks: those of a checker override the real server's, these the virtual server's (keepalived.conf(5)).</summary>
internal sealed class CheckTimes
{
    public int? IntervalMs { get; private set; }

    public int? TimeoutMs { get; private set; }

    public int? Retries { get; private set; }

    public int? RetryPauseMs { get; private set; }

    /// <param name="inChecker">Only there does keepalived accept retry 0.</param>
    public void Take(Statement statement, bool inChecker = false)
    {
        statement.Line.Applied($"Timing of the health check.");
        switch (statement.Name)
        {
            case "delay_loop":
                IntervalMs = statement.Limited(statement.Milliseconds(), 100, 86_400_000) ?? IntervalMs;
                break;
            case "delay_before_retry":
                RetryPauseMs = statement.Milliseconds(zero: true) is { } pause ? Math.Clamp(pause, 100, 86_400_000) : RetryPauseMs;
                break;
            case "retry" or "nb_get_retry":
                Retries = statement.Limited(statement.Number(inChecker ? 0 : 1), 0, 999) ?? Retries;
                break;
            default:
                TimeoutMs = statement.Limited(statement.Milliseconds(), 10, 3_600_000) ?? TimeoutMs;
                break;
        }
    }

    /// <summary>
    /// The defaults are those of keepalived.conf(5), and differ by checker. A script without misc_timeout has one delay_loop.
    /// </summary>
    public static HealthCheck Apply(HealthCheck check, params CheckTimes[] innermostFirst)
    {
        int? Given(Func<CheckTimes, int?> time) => Array.Find(innermostFirst, one => time(one) is not null) is { } set ? time(set) : null;
        var interval = Given(t => t.IntervalMs) ?? 60_000;
        var script = check.Type is CheckType.Command;
        var retries = Given(t => t.Retries) ?? (script ? 0 : check.Service is "dns" ? 3 : 1);
        var pause = Given(t => t.RetryPauseMs) ?? check.Service switch { "dns" => interval, "http" or "https" => 3_000, _ => 1_000 };
        return check with
        {
            IntervalMs = interval,
            TimeoutMs = script ? innermostFirst[0].TimeoutMs ?? Math.Min(interval, 3_600_000) : Given(t => t.TimeoutMs) ?? 5_000,
            FailureCount = 1 + retries,
            RetryIntervalMs = retries > 0 && pause != interval ? pause : null,
        };
    }
}
