using System.Diagnostics;
using System.Net;
using System.Net.Sockets;

namespace ClusterPortal.Agent.Host.Tests.Verification;

/// <summary>
/// Fetches a page four times a second from changing addresses, however long earlier requests take. It shares no code with the agent.
/// Times are seconds since its start.
/// </summary>
internal sealed class TruthClient : IDisposable
{
    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private readonly List<double> _failures = [];
    private readonly Task _running;
    private volatile bool _isOver;
    private double _knownUntil;

    public TruthClient(string space, IPAddress vip, IReadOnlyList<IPAddress> sources, double patience) =>
        _running = Task.Factory.StartNew(() =>
        {
            using var inside = new NamespaceThread(space);
            inside.Run(() => Fetch(vip, sources, patience));
        }, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    public double Now => _clock.Elapsed.TotalSeconds;

    /// <value>Every request that began earlier has ended.</value>
    public double KnownUntil => _running.Exception is { } error ? throw error : Volatile.Read(ref _knownUntil);

    /// <summary>When each failed request began, in order.</summary>
    public List<double> FailuresSince(double time)
    {
        lock (_failures)
            return [.. _failures.Where(at => at >= time).Order()];
    }

    /// <summary>For how long every request has been answered, counting from this time at the earliest.</summary>
    public double AnsweredFor(double since) => KnownUntil - FailuresSince(since).LastOrDefault(since);

    public void Dispose()
    {
        _isOver = true;
        Task.WaitAny(_running);
    }

    private void Fetch(IPAddress vip, IReadOnlyList<IPAddress> sources, double patience)
    {
        var open = new List<Request>();
        for (var (count, next) = (0, 0.0); !_isOver; Thread.Sleep(20))
        {
            var now = Now;
            if (now >= next)
            {
                open.Add(new(sources[count++ % sources.Count], vip, now));
                next = Math.Max(next + 0.25, now);
            }

            foreach (var request in open.ToArray())
            {
                var answered = request.Advance();
                if (answered is null && now - request.Began < patience)
                    continue;
                lock (_failures)
                    _failures.AddRange(answered == true ? [] : [request.Began]);
                open.Remove(request);
                request.Dispose();
            }

            Volatile.Write(ref _knownUntil, open is [var oldest, ..] ? oldest.Began : now);
        }

        open.ForEach(request => request.Dispose());
    }

    private sealed class Request : IDisposable
    {
        private readonly Socket _socket;
        private readonly byte[] _answer = new byte[TruthWebServer.PageLength + 1_000];
        private int _length;
        private bool _isSent;

        public Request(IPAddress source, IPAddress vip, double began)
        {
            Began = began;
            _socket = new(vip.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { Blocking = false };
            _socket.Bind(new IPEndPoint(source, 0));
            try
            {
                _socket.Connect(vip, 80);
            }
            catch (SocketException)
            {
                // It is under way, or sending will fail too.
            }
        }

        public double Began { get; }

        /// <summary>Whether the whole page came; null while that is open.</summary>
        public bool? Advance()
        {
            try
            {
                if (!_isSent && _socket.Poll(0, SelectMode.SelectWrite))
                    _isSent = _socket.Send("GET /page HTTP/1.0\r\nHost: www.example.com\r\n\r\n"u8) > 0;
                while (_isSent && _socket.Poll(0, SelectMode.SelectRead))
                {
                    var got = _socket.Receive(_answer.AsSpan(_length));
                    if (got == 0)
                        return _length > TruthWebServer.PageLength && _answer.AsSpan(8).StartsWith(" 200"u8);
                    _length += got;
                }

                return null;
            }
            catch (SocketException)
            {
                return false;
            }
        }

        public void Dispose() => _socket.Dispose();
    }
}
