using System.Diagnostics;
using System.Net.Sockets;

namespace ClusterPortal.Server.Tests.Real;

/// <summary>Connects to port 80 of the VIP again and again, through its kernel's neighbour table.</summary>
internal sealed class PortClient : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(100);

    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private readonly List<(double BeganMs, double EndedMs, bool IsAnswered)> _requests = [];
    private readonly Thread _thread;
    private volatile bool _isOver;

    public PortClient(TestNetwork network)
    {
        _thread = new(() =>
        {
            using var inside = new NamespaceThread(network.Host(network.Client));
            inside.Run(Ask);
        });
        _thread.Start();
    }

    /// <summary>Waits for an answer, and gives the longest loss since the last call.</summary>
    /// <returns>From the first failed request to the last, and from the answer before them to the one after.</returns>
    public (double LeastMs, double MostMs) TakeLoss()
    {
        var calledMs = _clock.Elapsed.TotalMilliseconds;
        Wait.Until(() => Snapshot() is [.., { IsAnswered: true } last] && last.BeganMs > calledMs, "the client gets no answer");
        var requests = Snapshot();
        var answers = requests.Index().Where(one => one.Item.IsAnswered).Select(one => one.Index).ToList();
        var losses = answers.Zip(answers.Skip(1), (before, after) => (
            LeastMs: after - before > 1 ? Math.Max(0, requests[after - 1].BeganMs - requests[before + 1].EndedMs) : 0,
            MostMs: requests[after].EndedMs - requests[before].BeganMs)).Append((LeastMs: 0, MostMs: 0)).ToList();
        lock (_requests)
            _requests.RemoveRange(0, answers[^1]);
        return (losses.Max(loss => loss.LeastMs), losses.Max(loss => loss.MostMs));
    }

    public void Dispose()
    {
        _isOver = true;
        _thread.Join();
    }

    private static bool Connects()
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { Blocking = false };
        socket.LingerState = new(enable: true, seconds: 0);
        try
        {
            socket.Connect(AgentCluster.Vip, 80);
            return true;
        }
        catch (SocketException e)
        {
            return e.SocketErrorCode is SocketError.WouldBlock or SocketError.InProgress
                && socket.Poll(Patience, SelectMode.SelectWrite) && !socket.Poll(0, SelectMode.SelectError);
        }
    }

    private List<(double BeganMs, double EndedMs, bool IsAnswered)> Snapshot()
    {
        lock (_requests)
            return [.. _requests];
    }

    private void Ask()
    {
        for (; !_isOver; Thread.Sleep(Interval))
        {
            var beganMs = _clock.Elapsed.TotalMilliseconds;
            var isAnswered = Connects();
            lock (_requests)
                _requests.Add((beganMs, _clock.Elapsed.TotalMilliseconds, isAnswered));
        }
    }
}
