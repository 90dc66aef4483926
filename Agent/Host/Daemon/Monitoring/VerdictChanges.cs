using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Daemon.Monitoring;

/// <summary>How the verdict differs from the one that the alert command was last told.</summary>
internal enum VerdictChange
{
    None,
    Worsened,

    /// <summary>A problem has ended, and another remains.</summary>
    Improved,
    Recovered,
}

/// <summary>
/// Decides when the alert command runs. It compares problems and not grades, so that a standing warning does not hide the loss of a
/// standby. Pure.
/// </summary>
internal sealed class VerdictChanges
{
    /// <summary>A failover or a restart ends within this time, and a fault's consequences arrive in one message.</summary>
    public static readonly TimeSpan Settling = TimeSpan.FromSeconds(15);

    /// <summary>Stands for any critical problem, because the cause of an outage may be a warning that was told already.</summary>
    private const string Critical = "critical";

    /// <summary>By the key of a problem that has begun or ended since the last message.</summary>
    private Dictionary<string, Instant> _differsSince = new(StringComparer.Ordinal);

    /// <summary>The warnings and critical problems that follow from no other.</summary>
    public static List<string> KeysOf(IReadOnlyList<ClusterProblem> problems)
    {
        var serious = problems.Where(problem => problem.Severity != ProblemSeverity.Info).ToList();
        var roots = serious.Where(problem => !serious.Exists(other => problem.Causes.Contains(other.Key, StringComparer.Ordinal)));
        var keys = roots.Select(problem => ClusterProblem.KeyOf(problem.Code, problem.Subject, problem.Item)).ToList();
        if (serious.Exists(problem => problem.Severity == ProblemSeverity.Critical))
            keys.Add(Critical);
        return keys;
    }

    public VerdictChange Compare(IReadOnlyList<string> told, IReadOnlyList<string> present, Instant now)
    {
        var begun = present.Except(told, StringComparer.Ordinal).ToList();
        var ended = told.Except(present, StringComparer.Ordinal).ToList();
        _differsSince = begun.Concat(ended)
            .ToDictionary(key => key, key => _differsSince.GetValueOrDefault(key, now), StringComparer.Ordinal);
        if (begun.Exists(HasSettled))
            return VerdictChange.Worsened;
        if (begun.Count > 0 || !ended.Exists(HasSettled))
            return VerdictChange.None;
        if (present.Count > 0)
            return VerdictChange.Improved;
        return ended.TrueForAll(HasSettled) ? VerdictChange.Recovered : VerdictChange.None;

        bool HasSettled(string key) => now - _differsSince[key] >= Settling;
    }

    /// <summary>After a message, and while another node is the one to send them.</summary>
    public void Reset() => _differsSince.Clear();
}
