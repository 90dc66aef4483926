using System.Globalization;
using System.Net;
using System.Text;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Signals;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Host.State.Events;
using ClusterPortal.Agent.Linux.Connect;
using ClusterPortal.Agent.Linux.Processes;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Health.Probing;

/// <summary>
/// A client that asks the target at every interval on a new connection, without waiting for answers, on a thread of its own, and tells
/// each gap in which nobody answered.
/// </summary>
public sealed class ClientProbe : IDisposable
{
    /// <summary>With an interval of 10 ms or more, the probe goes on asking while a server that hangs holds every request.</summary>
    private const int MostOutstanding = 512;

    private static readonly TimeSpan ShortestPatience = TimeSpan.FromMilliseconds(100);

    /// <summary>A health check's default timeout.</summary>
    private static readonly TimeSpan SlowestAnswer = TimeSpan.FromSeconds(5);

    private readonly Uri _target;
    private readonly TimeSpan _interval;
    private readonly EventLog _events;
    private readonly IPEndPoint _endpoint;
    private readonly byte[] _request;
    private readonly ConnectPoll<HttpProbe> _requests;
    private readonly FailedShare _share = new();
    private Task _thread = Task.CompletedTask;
    private volatile bool _ending;

    /// <param name="target">An http URL whose host is an address.</param>
    /// <exception cref="AgentException">It is not.</exception>
    public ClientProbe(Uri target, TimeSpan interval, EventLog events)
    {
        if (target.Scheme != "http" || !IPAddress.TryParse(target.DnsSafeHost, out var address))
            throw new AgentException($"The target {target} must be http:// with an address, e.g. http://192.168.2.254/lvs_testpage.html.");
        _target = target;
        _interval = interval;
        _events = events;
        _endpoint = new IPEndPoint(address, target.Port);
        _request = Encoding.ASCII.GetBytes($"GET {target.PathAndQuery} HTTP/1.0\r\nHost: {target.Authority}\r\nUser-Agent: clusterportal-probe\r\n\r\n");
        _requests = new(MostOutstanding) { Resets = true, OnSent = (probe, _) => AwaitAnswer(probe).Ticks };
        Watch = new(ConnectPatience);
    }

    public Uri Target => _target;

    public GapWatch Watch { get; }

    /// <value>Dates the gaps; null: the portal does that when they arrive.</value>
    internal SignalLog? Signals { get; init; }

    /// <summary>Short, because a kernel accepts a connection at once, however slow its server is.</summary>
    private TimeSpan ConnectPatience => _interval * 3 > ShortestPatience ? _interval * 3 : ShortestPatience;

    private TimeSpan AnswerPatience => ConnectPatience > SlowestAnswer ? ConnectPatience : SlowestAnswer;

    public void Start() => _thread = Threads.Start("probe", Run);

    public void Dispose()
    {
        _ending = true;
        _requests.Wake();
        if (_thread.Wait(TimeSpan.FromSeconds(2)))
            _requests.Dispose();
    }

    /// <summary>Adds what it measures to the result of the target's client check, unless that check fails outright.</summary>
    internal IReadOnlyList<VipObservation> AddLoss(IReadOnlyList<VipObservation> results) => [.. results.Select(one =>
        one is { Test: ClientTest.Check, State: ObservationState.Answered or ObservationState.Pending } && one.Port == _endpoint.Port
        && one.Addresses.Any(vip => IPAddress.Parse(vip).Equals(_endpoint.Address)) ? AddLoss(one) : one)];

    private VipObservation AddLoss(VipObservation result)
    {
        if (Watch is { Answered: > 0, InGap: false } && _interval <= ShortestPatience)
            result = result with { MeasuresDowntime = true };
        if (_share.Read() is not { } percent)
            return result;
        var detail = Sentence.Text($"{percent}% of its requests fail or take more than {(int)AnswerPatience.TotalMilliseconds} ms");
        return result with { State = ObservationState.Answered, Lossy = true, Detail = detail };
    }

    private void Run()
    {
        var next = LeaseClock.Now;
        while (!_ending)
        {
            var now = LeaseClock.Now;
            if (now >= next)
            {
                Send(now);
                next = Instant.Max(next + _interval, now);
            }

            _requests.Wait((int)Math.Max(0, Math.Ceiling((next - LeaseClock.Now).TotalMilliseconds)), End);
            _requests.Expire(LeaseClock.Now.Ticks, End);
        }
    }

    private void Send(Instant now)
    {
        var probe = new HttpProbe(_request, now);
        if (!_requests.IsFull && _requests.Begin(_endpoint, probe, (now + ConnectPatience).Ticks) is not null)
            Lose(probe);
    }

    /// <summary>Returns until when.</summary>
    private Instant AwaitAnswer(HttpProbe probe)
    {
        probe.HasConnected = true;
        Watch.OnConnected(probe.SentAt);
        return probe.SentAt + AnswerPatience;
    }

    private void End(HttpProbe probe, int errno)
    {
        if (errno != 0 || probe.Server is not { } by)
        {
            Lose(probe);
            return;
        }

        _share.Note(probe.SentAt, failed: false);
        if (Watch.OnAnswered(probe.SentAt, LeaseClock.Now, by) is { } gap)
            TellEnd(gap);
    }

    private void Lose(HttpProbe probe)
    {
        _share.Note(probe.SentAt, failed: true);
        if (Watch.OnLost(probe.SentAt, probe.HasConnected))
            TellStart();
        if (Watch.TryTakePastGap(probe.SentAt, out var gap))
        {
            TellStart();
            TellEnd(gap);
        }
    }

    private void TellStart() => _events.Emit(EventKind.ClientGapStarted, EventSeverity.Warning, ("target", _target.ToString()));

    private void TellEnd(ClientGap gap)
    {
        var gapMs = gap.Length.TotalMilliseconds.ToString("0.0", CultureInfo.InvariantCulture);
        var stamp = Signals?.Stamp(gap.EndedAt) ?? [];
        _events.Emit(
            EventKind.ClientGapEnded, EventSeverity.Info, [("target", _target.ToString()), ("gapMs", gapMs), ("by", gap.By), .. stamp]);
    }
}
