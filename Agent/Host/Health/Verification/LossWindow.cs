using ClusterPortal.Agent.Core.Model;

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

    /// <summary>Since the last steady run, in the order in which they began: a timeout is known later than the answers after it.</summary>
    private readonly List<(Instant Began, bool Answered)> _attempts = [];

    private int _run;
    private bool _wasSteady;

    public bool IsLossy { get; private set; }

    public void Clear()
    {
        _attempts.Clear();
        IsLossy = false;
    }

    public void Note(Instant began, bool answered)
    {
        _run = answered ? Math.Min(_run + 1, SteadyRun) : 0;
        _wasSteady |= _run == SteadyRun;
        if (_run == SteadyRun || !_wasSteady)
        {
            Clear();
            return;
        }

        _attempts.Insert(_attempts.FindLastIndex(one => one.Began <= began) + 1, (began, answered));
        if (_attempts.Count > Length)
            _attempts.RemoveAt(0);
        IsLossy |= _attempts.Count(one => !one.Answered) >= LeastMisses
            && _attempts.Where((one, i) => !one.Answered && (i == 0 || _attempts[i - 1].Answered)).Skip(LeastGaps - 1).Any();
    }
}
