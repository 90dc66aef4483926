using ClusterPortal.Agent.Host.Health.Checks.Protocols;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Health.Checks;

/// <summary>A server that is only connected to; <see cref="ConnectRounds"/> does it, with thousands of others.</summary>
internal class ConnectWatch(CheckTarget target, CheckSurroundings around, ConnectRounds rounds) : ServerWatch(target, around)
{
    private double _phase;
    private long _began;
    private volatile bool _ended;

    /// <summary>Whether it is one: a folder that has to be looked into may hang.</summary>
    public static bool Suits(CheckTarget target) =>
        target is { Check: { Type: CheckType.Connect, MaintenanceFolder: null }, Protocol: not IpvsProtocol.Udp };

    /// <value>It is asked no more.</value>
    public bool HasEnded => _ended;

    public override void Start(double phase)
    {
        _phase = phase;
        rounds.Add(this);
    }

    /// <summary>An attempt begins.</summary>
    /// <param name="at">In ticks of 100 ns.</param>
    public void Began(long at) => _began = at;

    /// <summary>It has ended.</summary>
    /// <param name="errno">0: connected.</param>
    /// <returns>When the next one is due.</returns>
    public long Ended(int errno, long now)
    {
        if (!_ended)
            Take(Outcome(errno, TimeSpan.FromTicks(now - _began)));
        if (RetryPause is { } pause)
            return now + pause.Ticks;
        var interval = Target.Check.IntervalMs * TimeSpan.TicksPerMillisecond;
        var due = _began + (long)(interval * (_phase > 0 ? _phase : 1));
        _phase = 0; // from the second attempt on at its place in the interval
        return Math.Max(due, now);
    }

    protected override ValueTask StopAsync()
    {
        _ended = true;
        return ValueTask.CompletedTask;
    }

    protected virtual CheckOutcome Outcome(int errno, TimeSpan took) => errno switch
    {
        0 => new CheckOutcome(Ok: true, CheckOutcome.Connected, took),
        _ when took.TotalMilliseconds >= Target.Check.TimeoutMs => new CheckOutcome(Ok: false, CheckOutcome.TooLate(Target.Check.TimeoutMs), took),
        _ => new CheckOutcome(Ok: false, SocketTrouble.Words(errno), took, Counts: !SocketTrouble.IsOurs(errno))
        {
            Failure = errno == SocketTrouble.Refused ? TestFailure.Refused : TestFailure.Unreachable,
        },
    };
}
