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

    /// <summary>A port scan and a client that has gone leave a few, and a standby director's half-open test up to one a second.</summary>
    private const int LeastStalls = 7;

    private static readonly TimeSpan Watched = TimeSpan.FromSeconds(6.5);
    private static readonly TimeSpan LongestHandshake = TimeSpan.FromSeconds(0.9);

    /// <summary>Behind a dead gateway, the kernel drops the waiting connections in waves.</summary>
    private static readonly TimeSpan LongestLull = TimeSpan.FromSeconds(10);

    private readonly Dictionary<IPEndPoint, (Instant At, ConnectionProgress Progress, int Weight)> _young = [];
    private readonly Recurrence _completed = new(), _delivered = new();
    private Instant _stalledAt = Instant.Past;

    /// <param name="isRouted">The client is behind a router, so it is hardly a node that tests from another of its addresses.</param>
    public void Note(ClientConnection one, bool isRouted, Instant now)
    {
        if (one.IsNew)
            _young[one.Client] = (now, one.Progress, one.Weight);
        if (!_young.TryGetValue(one.Client, out var known) || known.Progress == ConnectionProgress.Stalled)
            return;
        var hangs = one.Progress == ConnectionProgress.Unconfirmed && now - known.At >= LongestHandshake;
        _young[one.Client] = (known.At, hangs ? ConnectionProgress.Stalled : one.Progress, known.Weight);
        if (one.Progress != ConnectionProgress.Completed)
            return;
        _completed.Note(known.At, isRouted);
        if (one.Delivered > _largestError)
            _delivered.Note(known.At, isRouted);
    }

    public TrafficReport Report(TestedVip vip, int port, Instant now)
    {
        foreach (var (client, _) in _young.Where(one => now - one.Value.At > Watched))
            _young.Remove(client);
        var stalled = _young.Values.Count(one => one.Progress == ConnectionProgress.Stalled);
        var isLargeShare = 4 * stalled >= _young.Values.Where(one => one.Progress == ConnectionProgress.Completed).Sum(one => one.Weight);
        _stalledAt = isLargeShare && stalled >= LeastStalls ? now : _stalledAt;
        return new(vip.Group, vip.Text, port)
        {
            Completes = _completed.GoesOn(now),
            Delivers = _delivered.GoesOn(now),
            Stalls = isLargeShare && now < _stalledAt + LongestLull,
        };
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
