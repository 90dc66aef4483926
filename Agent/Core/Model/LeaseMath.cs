using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Core.Model;

/// <summary>The length of grants, given that clocks differ in rate.</summary>
public static class LeaseMath
{
    /// <summary>How much the rates of two clocks may differ, in parts of a hundred: rho of docs/dev/protocol.md.</summary>
    public const int RhoPercent = 1;

    /// <summary>The kernel's jiffies, and stopping.</summary>
    public static readonly TimeSpan Margin = TimeSpan.FromMilliseconds(10);

    /// <summary>The part of the margin that a node does not need while eBPF ends its lease on time. It requests that much less.</summary>
    public static readonly TimeSpan TimerAllowance = TimeSpan.FromMilliseconds(7);

    /// <summary>The shortest lease requested before a planned restart: several times the duration of a handover.</summary>
    public static readonly TimeSpan ForRestart = TimeSpan.FromMilliseconds(500);

    /// <summary>The grant for a lease: L' = L (1 + rho) / (1 - rho) + margin.</summary>
    public static TimeSpan Grant(TimeSpan lease) => OnAnotherClock(lease) + Margin;

    /// <summary>The longest that a duration on one node's clock can be on another's.</summary>
    public static TimeSpan OnAnotherClock(TimeSpan duration) =>
        new((duration.Ticks * (100 + RhoPercent) / (100 - RhoPercent)) + 1);
}
