using System.Net;
using System.Net.Sockets;
using ClusterPortal.Shared.Contracts;
using Microsoft.Extensions.Logging;

namespace ClusterPortal.Agent.Host.Daemon.Monitoring;

/// <summary>
/// The agent's metrics port. It runs on the thread pool and holds no thread or lock while it waits for a client, so heartbeats and
/// health checks never wait for one.
/// </summary>
public sealed partial class MetricsServer : IAsyncDisposable
{
    /// <summary>One more closes the oldest: clients that hang cannot keep Prometheus out.</summary>
    public const int MostConnections = 8;

    public static readonly TimeSpan LongestConnection = TimeSpan.FromSeconds(30);

    /// <summary>After each connection. It bounds the processor time that clients can take.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    private static readonly TimeSpan ListenAgain = TimeSpan.FromSeconds(2);

    private readonly CancellationTokenSource _ending = new();
    private readonly List<(Socket Socket, Task Served)> _clients = [];
    private readonly Func<IEnumerable<string>> _lines;
    private readonly TimeProvider _time;
    private readonly ILogger _log;
    private readonly Task _running;
    private volatile Sentence? _problem;

    public MetricsServer(IPEndPoint address, Func<IEnumerable<string>> lines, TimeProvider time, ILogger log)
    {
        (_lines, _time, _log) = (lines, time, log);
        _running = Task.Run(() => RunAsync(address), CancellationToken.None);
    }

    /// <value>Why the port is not open; null while it is.</value>
    public Sentence? Problem => _problem;

    public async ValueTask DisposeAsync()
    {
        await _ending.CancelAsync();
        await _running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Task.WhenAll(_clients.Select(c => c.Served));
        _ending.Dispose();
    }

    // The address may not exist yet at boot, or another program may hold the port for now.
    private async Task RunAsync(IPEndPoint address)
    {
        while (true)
        {
            try
            {
                using var listener = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
                if (address.Address.Equals(IPAddress.IPv6Any))
                    listener.DualMode = true;
                listener.Bind(address);
                listener.Listen(2 * MostConnections);
                _problem = null;
                LogListening(_log, address);
                await AcceptAsync(listener);
            }
            catch (SocketException e)
            {
                Sentence problem =
                $"metrics cannot be served at {address.ToString()}: {e.Message}. Free the port, or change metrics in agent.conf";
                if (_problem is null)
                    LogProblem(_log, problem);
                _problem = problem;
                await Task.Delay(ListenAgain, _time, _ending.Token);
            }
        }
    }

    private async Task AcceptAsync(Socket listener)
    {
        while (true)
        {
            var client = await listener.AcceptAsync(_ending.Token);
            _clients.RemoveAll(c => c.Served.IsCompleted);
            if (_clients is [var oldest, ..] && _clients.Count >= MostConnections)
            {
                oldest.Socket.Dispose();
                await oldest.Served;
            }

            _clients.Add((client, ServeAsync(client)));
            await Task.Delay(Pause, _time, _ending.Token);
        }
    }

    private async Task ServeAsync(Socket client)
    {
        using var deadline = new CancellationTokenSource(LongestConnection, _time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, _ending.Token);
        try
        {
            await MetricsExchange.AnswerAsync(client, _lines, either.Token);
        }
        catch (Exception e) when (e is SocketException or IOException or ObjectDisposedException or OperationCanceledException)
        {
            // The client has gone, or was too slow.
        }
        catch (Exception e)
        {
            LogFailed(_log, e); // no scrape may end the agent
        }
        finally
        {
            client.Dispose();
        }
    }

    [LoggerMessage(LogLevel.Information, "Serving metrics at http://{Address}/metrics")]
    private static partial void LogListening(ILogger log, IPEndPoint address);

    [LoggerMessage(LogLevel.Warning, "{Problem}")]
    private static partial void LogProblem(ILogger log, Sentence problem);

    [LoggerMessage(LogLevel.Error, "A scrape of the metrics failed")]
    private static partial void LogFailed(ILogger log, Exception e);
}
