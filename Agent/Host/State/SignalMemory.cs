using System.Text.Json;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Signals;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Host.Platform.Storage;
using ClusterPortal.Shared.Outages;

namespace ClusterPortal.Agent.Host.State;

/// <summary>
/// Hands the signals to the agent's next process, also across a power loss. A holder confirms them once a minute, which bounds an
/// outage in which all nodes died.
/// </summary>
internal sealed class SignalMemory(SignalLog log, string file, Worker disk, TimeProvider time)
{
    private static readonly TimeSpan ConfirmEvery = TimeSpan.FromMinutes(1);

    /// <summary>A write waits until the failover that caused it no longer needs the disk.</summary>
    private static readonly TimeSpan Delay = TimeSpan.FromSeconds(1);

    /// <summary>What a wall clock is taken to lose or gain in a reboot.</summary>
    private static readonly TimeSpan WallError = TimeSpan.FromSeconds(2);

    private long _storedChanges;
    private Instant _confirmAt = Instant.Past;
    private volatile bool _isWriting;

    /// <summary>Before the first sample.</summary>
    public void Restore()
    {
        if (Read() is not { Signals: not null } stored)
            return;
        var confirmedAt = OnThisClock(stored);
        foreach (var signal in stored.Signals.Where(one => one is { Subject: not null, Part: not null }))
            log.Restore(new(signal.Signal, log.Node, signal.Subject, signal.Part), signal.Value, confirmedAt);
    }

    /// <summary>Call it about once a second from the thread that samples. It never waits for the disk.</summary>
    public void Keep()
    {
        var now = LeaseClock.Now;
        var changes = log.Changes;
        if (_isWriting || (changes == _storedChanges && now < _confirmAt))
            return;
        var values = log.Values;
        var hasChanged = changes != _storedChanges;
        _storedChanges = changes;
        _confirmAt = now + ConfirmEvery;
        if (!hasChanged && !values.Exists(one => one is { Key.Signal: Signal.Holds, Value: SignalValue.Good }))
            return;
        var signals = values.ConvertAll(one => new StoredSignal(one.Key.Signal, one.Key.Subject, one.Key.Part, one.Value));
        var stored = new StoredSignals(log.ReadingAt(now).ToString(), time.GetUtcNow(), signals);
        _isWriting = true;
        disk.PostAt(now + Delay, () => Write(stored));
    }

    /// <summary>Null: the wall clock has gone back, so the time since an earlier boot is unknown.</summary>
    private Instant? OnThisClock(StoredSignals stored)
    {
        var now = LeaseClock.Now;
        if (ClockReading.Parse(stored.Clock) is { } then && then.Clock == log.ReadingAt(now).Clock)
            return Instant.Min(now, new(then.Us * TimeSpan.TicksPerMicrosecond));
        var age = time.GetUtcNow() - stored.At;
        return age > TimeSpan.Zero ? now - age - WallError : null;
    }

    /// <summary>Without the file, only the length of one outage is less certain.</summary>
    private StoredSignals? Read()
    {
        try
        {
            return JsonSerializer.Deserialize(AtomicFile.Read(file), StateJson.Default.StoredSignals);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or JsonException)
        {
            return null;
        }
    }

    private void Write(StoredSignals stored)
    {
        try
        {
            AtomicFile.WriteJson(file, stored, StateJson.Default.StoredSignals);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The next confirmation tries again. Other parts report a disk that refuses.
        }

        _isWriting = false;
    }
}
