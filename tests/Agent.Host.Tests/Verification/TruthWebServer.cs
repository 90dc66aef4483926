using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace ClusterPortal.Agent.Host.Tests.Verification;

/// <summary>The web server behind both HAProxies. Every path has a page of 20 kB; "/" is the one that can be costly.</summary>
internal sealed class TruthWebServer : IDisposable
{
    public const int PageLength = 20_000;

    private readonly TcpListener _listener;
    private readonly Lock _worker = new();
    private readonly Dictionary<(string Director, string Client), (double Level, long At, int Refusals)> _buckets = [];
    private volatile Habits _habits = new();

    public TruthWebServer(string space)
    {
        using var inside = new NamespaceThread(space);
        _listener = inside.Run(() => TcpListener.Create(80));
        _listener.Start();
        InBackground(() =>
        {
            while (_listener.AcceptSocket() is var socket)
                InBackground(() => Serve(socket));
        });
    }

    /// <summary>Returns what ends them.</summary>
    public Action Adopt(Habits habits)
    {
        lock (_buckets)
        {
            _buckets.Clear();
            _habits = habits;
        }

        return () => Adopt(new());
    }

    public void Dispose() => _listener.Dispose();

    private static void InBackground(Action action) => new Thread(() =>
    {
        try
        {
            action();
        }
        catch (Exception e) when (e is SocketException or IOException or InvalidOperationException)
        {
            // The proxy has given up, or the test is over.
        }
    })
    { IsBackground = true }.Start();

    private void Serve(Socket socket)
    {
        using var stream = new NetworkStream(socket, ownsSocket: true) { ReadTimeout = 10_000, WriteTimeout = 10_000 };
        using var reader = new StreamReader(stream);
        var head = new List<string>();
        while (reader.ReadLine() is { Length: > 0 } line)
            head.Add(line);
        if (head is [])
            return;
        var isRoot = head[0].Contains(" / ", StringComparison.Ordinal);
        lock (_habits.HasOneWorker ? _worker : new Lock())
            Thread.Sleep(isRoot ? _habits.RootMs : 0); // the page's cost
        var status = !isRoot ? _habits.Page : IsOverLimit(Header("x-director"), Header("x-forwarded-for"))
            ? HttpStatusCode.ServiceUnavailable : _habits.Root;
        var body = new string('x', status == HttpStatusCode.OK ? PageLength : 0);
        stream.Write(Encoding.ASCII.GetBytes($"HTTP/1.0 {(int)status} {status}\r\nContent-Length: {body.Length}\r\n"
            + $"{(status == HttpStatusCode.Found ? "Location: /page\r\n" : "")}\r\n{body}"));

        string Header(string name) => head.Find(one => one.StartsWith(name, StringComparison.OrdinalIgnoreCase))?.Split(' ')[1] ?? "";
    }

    /// <summary>As nginx's limit_req at 30r/m with "burst=5 nodelay", and fail2ban's ban at the fifth refusal.</summary>
    private bool IsOverLimit(string director, string client)
    {
        lock (_buckets)
        {
            if (_habits.Ban is not { } ban)
                return false;
            var (level, at, refusals) = _buckets.GetValueOrDefault((director, client));
            var next = Math.Max(0, level - (Stopwatch.GetElapsedTime(at).TotalSeconds / 2) + 1);
            _buckets[(director, client)] = next > 5 ? (level, at, refusals + 1) : (next, Stopwatch.GetTimestamp(), refusals);
            if (next > 5 && refusals == 4)
                ban(director[0] - '0', client);
            return next > 5;
        }
    }

    /// <param name="Ban">Turns the request limit on. Gets the director's host and the offender's address.</param>
    internal sealed record Habits(int RootMs = 0, bool HasOneWorker = false, HttpStatusCode Root = HttpStatusCode.OK,
        HttpStatusCode Page = HttpStatusCode.OK, Action<int, string>? Ban = null);
}
