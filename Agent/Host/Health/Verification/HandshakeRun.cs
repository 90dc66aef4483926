using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Host.Health.Verification;

/// <summary>
/// The handshakes that have hung since the last one completed. Unlike a share, a run shows a fault at any rate of clients and with any
/// number of real servers.
/// </summary>
/// <param name="longestLull">A run ends after this time without another hung handshake.</param>
internal sealed class HandshakeRun(TimeSpan longestLull)
{
    /// <summary>One hung handshake may be a client that has gone. Two in a row are worth a self-test.</summary>
    private const int LeastSuspicious = 2;

    /// <summary>A port scan leaves a few hung handshakes, but all at once.</summary>
    private const int LeastStalled = 5;

    private const int MostRemembered = 64;

    private static readonly TimeSpan ShortestStall = TimeSpan.FromSeconds(2.5);

    /// <summary>For so long, a completed handshake shows that a real server works.</summary>
    private static readonly TimeSpan LongestProof = TimeSpan.FromMinutes(1);

    private readonly List<Instant> _hung = [];
    private Instant _completed = Instant.Past;

    public bool IsSuspicious => _hung.Count >= LeastSuspicious;

    public bool IsStalled => _hung.Count >= LeastStalled && _hung[^1] - _hung[0] >= ShortestStall;

    public bool HasJustCompleted(Instant now) => now < _completed + LongestProof;

    public bool IsIdle(Instant now) => _hung.Count == 0 && !HasJustCompleted(now);

    public void NoteCompleted(Instant opened)
    {
        _completed = Instant.Max(_completed, opened);
        _hung.RemoveAll(hung => hung <= _completed);
    }

    public void NoteHung(Instant opened)
    {
        if (opened <= _completed)
            return;
        if (_hung.Count == MostRemembered)
            _hung.RemoveAt(1); // the first one says how long the run has lasted
        _hung.Add(opened);
    }

    public void Advance(Instant now)
    {
        if (_hung.Count > 0 && now - _hung[^1] > longestLull)
            _hung.Clear();
    }
}
