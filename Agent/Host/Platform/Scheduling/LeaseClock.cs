using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Linux.Time;

namespace ClusterPortal.Agent.Host.Platform.Scheduling;

/// <summary>Until when this node may run groups, for threads other than the loop's: written there, read everywhere.</summary>
public sealed class LeaseClock : ILease
{
    private long _end = Instant.Past.Ticks;

    public static Instant Now => new(BootClock.Ticks);

    public Instant End
    {
        get => new(Volatile.Read(ref _end));
        set => Volatile.Write(ref _end, value.Ticks);
    }

    public bool Holds => Now < End;

    Instant ILease.Now => Now;
}
