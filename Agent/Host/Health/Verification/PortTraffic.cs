using System.Net;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Health.Verification;

/// <summary>How the new connections to one port fare. Old ones prove nothing, because a firewall lets them go on.</summary>
internal sealed class PortTraffic(bool isTls)
{
    /// <summary>A proxy's error page fits into one packet. With TLS, the certificates count too.</summary>
    private readonly ulong _largestError = isTls ? 12_000u : 1_500u;

    /// <summary>A port scan and a client that has gone leave a few.</summary>
    private const int LeastStalls = 7;

    private static readonly TimeSpan Watched = TimeSpan.FromSeconds(6.5);
    private static readonly TimeSpan LongestHandshake = TimeSpan.FromSeconds(0.9);

    /// <summary>Behind a dead gateway, the kernel drops the waiting connections in waves.</summary>
    private static readonly TimeSpan LongestLull = TimeSpan.FromSeconds(10);

    /// <summary>Each real server gets only a part of the clients.</summary>
    private static readonly TimeSpan LongestServerLull = TimeSpan.FromSeconds(20);

    private readonly Dictionary<IPEndPoint, YoungConnection> _young = [];
    private readonly HandshakeRun _balanced = new(LongestLull);
    private readonly Dictionary<IPEndPoint, HandshakeRun> _servers = [];
    private Recurrence _completed = new(), _delivered = new();
    private Instant _stalledAt = Instant.Past;
    private Instant _stalledSocketAt = Instant.Past;

    /// <summary>Many connections have stalled, and none has completed since.</summary>
    private bool _isUnanswered;

    /// <summary>Many of those had sent a request, which no SYN flood does.</summary>
    private bool _ignoresRequests;

    /// <value>The real servers that have had clients lately.</value>
    public IReadOnlyDictionary<IPEndPoint, HandshakeRun> Servers => _servers;

    /// <param name="isRouted">The client is behind a router, so it is hardly a node that tests from another of its addresses.</param>
    public void Note(ClientConnection one, bool isRouted, Instant now)
    {
        if (one is { Progress: ConnectionProgress.Stalled, RealServer: null })
            _stalledSocketAt = now;
        if (one.IsNew)
            _young[one.Client] = new(now, one.Progress, one.Weight, Hangs: false) { IsAbandoned = one.IsAbandoned };
        if (!_young.TryGetValue(one.Client, out var known) || known.IsStalled)
            return;
        var isWaiting = one.Progress is ConnectionProgress.Opening or ConnectionProgress.Unconfirmed;
        known = known with { Progress = one.Progress, Hangs = isWaiting && now - known.At >= LongestHandshake };
        known = known with { IsAbandoned = one.IsAbandoned };
        _young[one.Client] = known;
        if (one.RealServer is { } server)
            NoteHandshake(server, known);
        if (one.Progress != ConnectionProgress.Completed)
            return;
        _completed.Note(known.At, isRouted);
        if (one.Delivered > _largestError)
            _delivered.Note(known.At, isRouted);
    }

    public void ForgetCompletions()
    {
        _completed = new();
        _delivered = new();
    }

    /// <summary>The port's own report, and one for each real server whose clients stall.</summary>
    /// <param name="answersOthers">The group's programs answer clients that are connected already.</param>
    public List<TrafficReport> Report(TestedVip vip, int port, bool answersOthers, Instant now)
    {
        Forget(now);
        var manyStall = ManyStall(now);
        var empty = new TrafficReport(vip.Group, vip.Text, port);
        var whole = empty with
        {
            Completes = _completed.GoesOn(now) && !_balanced.IsStalled,
            Delivers = _delivered.GoesOn(now),
            Stalls = manyStall || _balanced.IsStalled,
            Unanswered = manyStall && _ignoresRequests && !answersOthers ? true : null,
        };
        var stalled = _servers.Where(server => server.Value.IsStalled);
        return [whole, .. stalled.Select(server => empty with { RealServer = server.Key.ToString(), Stalls = true })];
    }

    private void NoteHandshake(IPEndPoint server, YoungConnection connection)
    {
        if (!_servers.TryGetValue(server, out var run))
        {
            run = new HandshakeRun(LongestServerLull);
            _servers[server] = run;
        }

        if (connection.Hangs)
        {
            run.NoteHung(connection.At);
            _balanced.NoteHung(connection.At);
        }
        else if (connection.Progress == ConnectionProgress.Completed)
        {
            run.NoteCompleted(connection.At);
            _balanced.NoteCompleted(connection.At);
        }
    }

    private void Forget(Instant now)
    {
        foreach (var (client, _) in _young.Where(one => now - one.Value.At > Watched))
            _young.Remove(client);
        _balanced.Advance(now);
        foreach (var (server, run) in _servers)
        {
            run.Advance(now);
            if (run.IsIdle(now))
                _servers.Remove(server);
        }
    }

    private bool ManyStall(Instant now)
    {
        var completed = _young.Values.Where(one => one.Progress == ConnectionProgress.Completed).Sum(one => one.Weight);
        var stalled = _young.Values.Count(one => one.IsStalled);

        // While other clients complete connections, a socket that stays in SYN_RECV is most likely a browser's spare connection.
        if (completed == 0)
            stalled += _young.Values.Count(one => one is { Hangs: true, Progress: ConnectionProgress.Opening });
        var isLargeShare = 4 * stalled >= completed;

        // Once a hung program's queue is full, the kernel admits no new client, and only the old sockets still show the stall.
        _isUnanswered = completed == 0 && (_isUnanswered || stalled >= LeastStalls);
        _ignoresRequests = _isUnanswered && (_ignoresRequests || _young.Values.Count(one => one.IsAbandoned) >= LeastStalls);
        var goesOn = _isUnanswered && _stalledSocketAt == now && now < _stalledAt + LongestLull;
        if (isLargeShare && (stalled >= LeastStalls || goesOn))
            _stalledAt = now;
        return isLargeShare && now < _stalledAt + LongestLull;
    }

    /// <param name="At">When it was first seen.</param>
    /// <param name="Hangs">It has waited for the client's acknowledgement for longer than a handshake takes.</param>
    private readonly record struct YoungConnection(Instant At, ConnectionProgress Progress, int Weight, bool Hangs)
    {
        public bool IsAbandoned { get; init; }

        public bool IsStalled => Progress == ConnectionProgress.Stalled || (Hangs && Progress == ConnectionProgress.Unconfirmed);
    }

    /// <summary>Steady traffic is missed after seconds, and sparse traffic only after three of its usual pauses.</summary>
    private sealed class Recurrence
    {
        private static readonly TimeSpan Shortest = TimeSpan.FromSeconds(2.5), Longest = TimeSpan.FromMinutes(1);

        private Instant _any = Instant.Past, _routed = Instant.Past;
        private TimeSpan _pause, _pauseBefore;

        public bool GoesOn(Instant now) =>
            now < _any + Shortest || (now < _routed + (1.4 * (_pause + _pauseBefore)) && now < _routed + Longest);

        public void Note(Instant at, bool isRouted)
        {
            _any = Instant.Max(_any, at);
            if (isRouted && at > _routed)
                (_pauseBefore, _pause, _routed) = (_pause, at - _routed < Longest ? at - _routed : TimeSpan.Zero, at);
        }
    }
}
