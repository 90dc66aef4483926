using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;

namespace ClusterPortal.Agent.Host.Health.Checks;

/// <summary>Tells a host that is off from a service that is slow: a running kernel answers a connect or a ping at once.</summary>
/// <param name="atOnce">The most probes under way.</param>
internal sealed class HostProbe(int atOnce)
{
    private int _underWay;

    /// <summary>False also when it is cancelled first. True beyond the limit: a probe that was not made is no evidence.</summary>
    public async Task<bool> AnswersAsync(IPEndPoint server, TimeSpan timeout, CancellationToken cancellationToken)
    {
        try
        {
            return Interlocked.Increment(ref _underWay) > atOnce
                || (await Task.WhenAll(ConnectsAsync(server, cancellationToken), EchoesAsync(server.Address, timeout, cancellationToken)))
                    .Contains(true);
        }
        finally
        {
            Interlocked.Decrement(ref _underWay);
        }
    }

    private static async Task<bool> ConnectsAsync(IPEndPoint server, CancellationToken cancellationToken)
    {
        try
        {
            using var socket = new Socket(server.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            await socket.ConnectAsync(server, cancellationToken);
            return true;
        }
        catch (SocketException e)
        {
            // Running out of sockets here is no evidence against the host.
            return e.SocketErrorCode is SocketError.ConnectionRefused || SocketTrouble.IsOurs(e.NativeErrorCode);
        }
        catch (OperationCanceledException)
        {
            return false;
        }
    }

    private static async Task<bool> EchoesAsync(IPAddress address, TimeSpan timeout, CancellationToken cancellationToken)
    {
        try
        {
            using var ping = new Ping();
            return (await ping.SendPingAsync(address, timeout, cancellationToken: cancellationToken)).Status is IPStatus.Success;
        }
        catch (Exception e) when (e is PingException or OperationCanceledException or PlatformNotSupportedException)
        {
            return false;
        }
    }
}
