using System.Net;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Agent.Linux.Resets;
using ClusterPortal.Agent.Linux.Time;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Logging;

namespace ClusterPortal.Agent.Host.Vips;

/// <summary>Aborts the sockets through the kernel, on a thread of its own.</summary>
internal sealed partial class SocketResets(IKernel kernel, ILogger log) : ISocketResets, IDisposable
{
    private static readonly TimeSpan LongestBlock = TimeSpan.FromSeconds(1);

    private readonly Worker _worker = new("resets", realTime: true, RealTime.BelowTheLoop);
    private volatile IReadOnlySet<IPAddress>? _leaving;
    private SynBlock? _block;

    public required bool IsEnabled { get; init; }

    public void Begin(IReadOnlySet<IPAddress> vips, ClusterTopology topology, Action done)
    {
        _leaving = vips;
        _worker.Post(() =>
        {
            try
            {
                if (Reset(vips, topology) is > 0 and var count)
                    LogReset(count);
            }
            catch (KernelException e)
            {
                LogRefused(e.Message);
            }

            done();
        });
    }

    public void Finish()
    {
        _leaving = null;
        _worker.Post(() => _block?.Lift());
    }

    public void Dispose()
    {
        _leaving = null;
        _worker.Dispose();
        _block?.Dispose();
    }

    private int Reset(IReadOnlySet<IPAddress> vips, ClusterTopology topology)
    {
        using var sockets = new TcpSockets();
        var stranded = new Lazy<Func<IPEndPoint, bool>>(() => StrandedConnections.Of(vips, topology, kernel.Addresses));
        if (!sockets.Any(IsStranded) || !IsOpen())
            return 0;
        // A client that connects again at once must reach the next owner. The second round is for handshakes that were under way.
        var isBlocked = kernel.Gate.Supported && (_block ??= new()).TrySet(vips, LongestBlock);
        return sockets.Abort(IsStranded, IsOpen) + (isBlocked ? sockets.Abort(IsStranded, IsOpen) : 0);

        bool IsStranded(IPEndPoint local) => vips.Contains(local.Address) && stranded.Value(local);

        bool IsOpen() => _leaving == vips;
    }

    [LoggerMessage(LogLevel.Information, "reset {Count} TCP connections on VIPs that leave this node")]
    private partial void LogReset(int count);

    [LoggerMessage(LogLevel.Warning, "clients of the VIPs that leave this node get no reset: {Reason}")]
    private partial void LogRefused(string reason);
}
