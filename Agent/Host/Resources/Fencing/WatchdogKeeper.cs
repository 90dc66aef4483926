using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Agent.Linux.Watchdog;
using Microsoft.Extensions.Logging;

namespace ClusterPortal.Agent.Host.Resources.Fencing;

/// <summary>
/// Feeds the machine's watchdog for as long as the loop's thread says that it may. A machine whose agent hangs, or that lost its right and
/// cannot stop its services, is reset; the others count on that.
/// </summary>
public sealed partial class WatchdogKeeper : IDisposable
{
    /// <summary>What a driver may be late: they count whole seconds.</summary>
    private static readonly TimeSpan DriverMargin = TimeSpan.FromSeconds(1);

    private readonly WatchdogDevice _device;
    private readonly ILogger _log;
    private readonly Worker _worker = new("watchdog", realTime: true);
    private readonly Worker _holding = new("watchdog-holder");
    private readonly TimeSpan _interval;

    /// <summary>What the device is set to. Only the feeding thread changes it.</summary>
    private TimeSpan _timeout;
    private volatile bool _keepsFormerTimeout;
    private string? _holderRefusal;
    private long _mayUntil = Instant.Past.Ticks;

    private WatchdogKeeper(WatchdogDevice device, TimeSpan timeout, ILogger log)
    {
        _device = device;
        _log = log;
        (_timeout, _keepsFormerTimeout) = (timeout, timeout < device.Timeout);
        _interval = (timeout - device.Pretimeout) / 8;
        _worker.Post(Feed);
        _holding.Post(Hold);
    }

    /// <value>How long after it was fed last the machine is reset for certain.</value>
    public TimeSpan ResetsWithin => _device.Timeout + DriverMargin;

    /// <summary>Null, and said in the log, where there is no watchdog to be had.</summary>
    /// <param name="path">e.g. <c>/dev/watchdog</c>.</param>
    /// <param name="former">The predecessor's <see cref="ResetsWithin"/>. If shorter, kept until <see cref="EndFormerTimeout"/>.</param>
    public static WatchdogKeeper? Arm(
        string path, TimeSpan timeout, ILogger<WatchdogKeeper> log, out string? refusal, TimeSpan former = default)
    {
        refusal = null;
        try
        {
            var device = WatchdogDevice.Arm(path, timeout);
            LogArmed(log, path, device.Timeout.TotalSeconds);
            if (device.Pretimeout > TimeSpan.Zero)
                LogPretimeout(log, path, device.Pretimeout.TotalSeconds);
            return new WatchdogKeeper(device, KeepFormer(device, former - DriverMargin, log), log);
        }
        catch (KernelException e)
        {
            refusal = e.Message;
            LogRefused(log, e.Message);
            return null;
        }
    }

    /// <summary>From the loop's thread, each time it turns: it may be fed until then.</summary>
    public void MayFeedUntil(Instant end) => Volatile.Write(ref _mayUntil, end.Ticks);

    /// <summary>From the loop's thread: a quorum knows of the new timeout.</summary>
    public void EndFormerTimeout() => _keepsFormerTimeout = false;

    /// <summary>A clean end: nothing runs here that needs watching.</summary>
    public void Disarm() => End(_device.Disarm);

    /// <summary>A restart in place: the next process opens and feeds it.</summary>
    public void PassOn() => End(_device.PassOn);

    /// <summary>Any other end leaves it armed, open and unfed, until the reset or the next agent.</summary>
    public void Dispose() => End(_device.Dispose);

    /// <summary>Returns the timeout that the device has afterwards.</summary>
    private static TimeSpan KeepFormer(WatchdogDevice device, TimeSpan former, ILogger log)
    {
        if (former <= device.Pretimeout || former >= device.Timeout)
            return device.Timeout;
        try
        {
            device.SetTimeout(former);
            return former;
        }
        catch (KernelException e)
        {
            LogRefused(log, e.Message);
            return device.Timeout;
        }
    }

    private void End(Action close)
    {
        _worker.Dispose();
        _holding.Dispose();
        close();
    }

    private void Hold()
    {
        try
        {
            _device.EnsureHolder();
            _holderRefusal = null;
        }
        catch (KernelException e)
        {
            if (_holderRefusal != e.Message)
                LogNotHeld(_log, _holderRefusal = e.Message);
        }

        _holding.PostAt(LeaseClock.Now + _interval, Hold);
    }

    private void Feed()
    {
        try
        {
            if (LeaseClock.Now.Ticks < Volatile.Read(ref _mayUntil))
            {
                _device.Feed();
                if (!_keepsFormerTimeout && _timeout != _device.Timeout)
                    _device.SetTimeout(_timeout = _device.Timeout);
            }
        }
        catch (KernelException e)
        {
            LogRefused(_log, e.Message);
        }

        _worker.PostAt(LeaseClock.Now + _interval, Feed);
    }

    [LoggerMessage(LogLevel.Information, "the watchdog {Path} is armed: it resets this machine if it is not fed for {Seconds} s")]
    private static partial void LogArmed(ILogger log, string path, double seconds);

    [LoggerMessage(LogLevel.Warning, "the driver of {Path} keeps a pretimeout: the kernel may panic {Seconds} s before the reset")]
    private static partial void LogPretimeout(ILogger log, string path, double seconds);

    [LoggerMessage(LogLevel.Error, "no process keeps the watchdog open, so its reset may come late if this agent is killed: {Reason}")]
    private static partial void LogNotHeld(ILogger log, string reason);

    [LoggerMessage(LogLevel.Error, "no watchdog: {Reason}")]
    private static partial void LogRefused(ILogger log, string reason);
}
