using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;

namespace ClusterPortal.Server.Tests.Changes;

/// <summary>
/// Pings some VIPs from a host of the test network every 10 ms, for at most five minutes, and counts the unanswered pings.
/// </summary>
internal sealed class RealClients : IAsyncDisposable
{
    private const int MostRounds = 30_000;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(10);

    private readonly Socket _socket;
    private readonly IReadOnlyList<IPAddress> _vips;
    private readonly ConcurrentDictionary<(IPAddress Vip, int Round), bool> _answered = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _running;
    private int _rounds;

    public RealClients(string host, IEnumerable<string> vips)
    {
        using var inside = new NamespaceThread(host);
        _socket = inside.Run(() =>
            new Socket(AddressFamily.InterNetwork, SocketType.Raw, ProtocolType.Icmp) { ReceiveBufferSize = 1 << 22 });
        _socket.Bind(new IPEndPoint(IPAddress.Any, 0));
        _vips = [.. vips.Select(IPAddress.Parse)];
        _running = Task.WhenAll(Task.Run(SendAsync), Task.Run(ReceiveAsync));
    }

    /// <summary>
    /// Goes on for a moment, so that the last pings can be answered. Returns those that were not, and whether each VIP answers.
    /// </summary>
    public async Task<Dictionary<string, (int Lost, bool Answers)>> ResultAsync()
    {
        var (counted, watch) = (Volatile.Read(ref _rounds), Stopwatch.StartNew());
        await Wait.UntilAsync(() => watch.ElapsedMilliseconds > 1_500 || _vips.All(vip => _answered.ContainsKey((vip, counted + 10))));
        return _vips.ToDictionary(vip => vip.ToString(),
            vip => (Enumerable.Range(0, counted).Count(round => !_answered.ContainsKey((vip, round))),
                _answered.ContainsKey((vip, counted + 10))),
            StringComparer.Ordinal);
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _socket.Dispose();
        _stop.Dispose();
    }

    private async Task SendAsync()
    {
        using var timer = new PeriodicTimer(Interval);
        var echo = new byte[8];
        for (echo[0] = 8; _rounds < MostRounds && await timer.WaitForNextTickAsync(_stop.Token); Interlocked.Increment(ref _rounds))
        {
            BinaryPrimitives.WriteUInt16BigEndian(echo.AsSpan(6), (ushort)_rounds);
            BinaryPrimitives.WriteUInt16BigEndian(echo.AsSpan(2), (ushort)~(0x0800 + _rounds));
            foreach (var vip in _vips)
                await _socket.SendToAsync(echo, new IPEndPoint(vip, 0), _stop.Token);
        }
    }

    private async Task ReceiveAsync()
    {
        var packet = new byte[256];
        while (true)
        {
            var header = await _socket.ReceiveAsync(packet, _stop.Token) > 0 ? (packet[0] & 15) * 4 : 0;
            if (header > 0 && packet[header] == 0) // echo reply
                _answered[(new IPAddress(packet.AsSpan(12, 4)), BinaryPrimitives.ReadUInt16BigEndian(packet.AsSpan(header + 6)))] = true;
        }
    }
}
