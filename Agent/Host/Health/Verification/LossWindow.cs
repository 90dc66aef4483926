namespace ClusterPortal.Agent.Host.Health.Verification;

/// <summary>Finds a test that keeps missing answers, as under packet loss or when a server crashes every few seconds.</summary>
internal sealed class LossWindow
{
    private const int Length = 40;

    /// <summary>A failover and its failback are two gaps, however long they are.</summary>
    private const int LeastGaps = 4;

    private const int LeastMisses = 8;

    /// <summary>So many answers in a row end the loss. It begins only after such a run, so a rate limit on ping is no alarm.</summary>
    private const int SteadyRun = 12;

    /// <summary>Whether each attempt since the last steady run was answered.</summary>
    private readonly List<bool> _attempts = [];
    private int _run;
    private bool _wasSteady;

    public bool IsLossy { get; private set; }

    public void Clear()
    {
        _attempts.Clear();
        IsLossy = false;
    }

    public void Note(bool answered)
    {
        _run = answered ? Math.Min(_run + 1, SteadyRun) : 0;
        _wasSteady |= _run == SteadyRun;
        if (_run == SteadyRun || !_wasSteady)
        {
            Clear();
            return;
        }

        _attempts.Add(answered);
        if (_attempts.Count > Length)
            _attempts.RemoveAt(0);
        IsLossy |= _attempts.Count(one => !one) >= LeastMisses
            && _attempts.Where((one, i) => !one && (i == 0 || _attempts[i - 1])).Skip(LeastGaps - 1).Any();
    }
}
