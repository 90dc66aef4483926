using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Health.Checks;

/// <summary>What attempts have shown so far, by the counts that are declared. Pure.</summary>
/// <param name="IsUp">Null until the first good answer, or until enough failures in a row.</param>
public readonly record struct CheckCounter(bool? IsUp = null, int FailuresInARow = 0, int SuccessesInARow = 0)
{
    public CheckState State => (IsUp, FailuresInARow) switch
    {
        (false, _) => CheckState.Down,
        (_, > 0) => CheckState.Failing,
        (true, _) => CheckState.Up,
        _ => CheckState.Unknown,
    };

    public CheckCounter Add(bool ok, int failureCount, int recoveryCount)
    {
        var (failures, successes) = ok ? (0, SuccessesInARow + 1) : (FailuresInARow + 1, 0);
        var isUp = failures >= failureCount ? false
            : successes >= (IsUp is false ? recoveryCount : 1) ? true
            : IsUp;
        return new CheckCounter(isUp, failures, successes);
    }
}
