using System.Diagnostics;
using System.Net;
using System.Net.Sockets;

namespace ClusterPortal.Benchmarks.Probes;

/// <summary>
/// Silences the first host at a chosen time after one of its heartbeats. Downtime depends on that time more than on the program, so a
/// few evenly spread cuts give a better median than many random ones.
/// </summary>
internal sealed class PowerCut : IDisposable
{
    private const int Disabled = 0, Forwarding = 3; // linux/if_bridge.h
    private const short AnyEtherType = 3;

    private readonly NamespaceThread _host;

    /// <summary>Started beforehand, because a start takes several of the shortest heartbeat intervals.</summary>
    private readonly Process _switch;

    /// <summary>Stays open after a cut, because closing it takes milliseconds that the caller would not count as downtime.</summary>
    private Socket? _wire;

    public PowerCut(TestNetwork network)
    {
        _host = new NamespaceThread(network.Host(1));
        _host.Run(OwnMachine.Pretend);
        _switch = Process.Start(new ProcessStartInfo("nice", ["-n", "-20", "bridge", "-n", network.Switch, "-batch", "-"])
        {
            RedirectStandardInput = true,
            UseShellExecute = false,
        })!;
    }

    /// <summary>The middle of the run's share of the interval. Runs count from 0.</summary>
    public static TimeSpan Spread(int intervalMs, int run, int runs) => TimeSpan.FromMilliseconds(intervalMs * (run + 0.5) / runs);

    public void Strike(TimeSpan afterHeartbeat) => _host.Run(() =>
    {
        _wire?.Dispose();
        _wire = new Socket(AddressFamily.Packet, SocketType.Raw, (ProtocolType)IPAddress.HostToNetworkOrder(AnyEtherType));
        _wire.ReceiveTimeout = 10_000;
        var (frame, waited) = (new byte[2_048], Stopwatch.StartNew());
        while (!IsOwnHeartbeat(frame.AsSpan(0, _wire.Receive(frame))))
        {
            if (waited.ElapsedMilliseconds > _wire.ReceiveTimeout)
                throw new TimeoutException("The first host sends no heartbeats.");
        }

        Thread.Sleep(afterHeartbeat);
        SetPorts(Disabled);
    });

    public void Restore() => SetPorts(Forwarding);

    public void Dispose()
    {
        _switch.StandardInput.Close();
        _switch.WaitForExit();
        _switch.Dispose();
        _wire?.Dispose();
        _host.Dispose();
    }

    /// <summary>IPv4 from a MAC address that ends with 1: VRRP, or UDP to port 694.</summary>
    private static bool IsOwnHeartbeat(ReadOnlySpan<byte> frame) => frame.Length > 38 && frame[11..14] is [1, 0x08, 0x00]
        && (frame[23] == 112 || (frame[23] == 17 && frame[36..38] is [0x02, 0xb6]));

    private void SetPorts(int state) =>
        _switch.StandardInput.Write($"link set dev n1e0 state {state}\nlink set dev n1e1 state {state}\n");
}
