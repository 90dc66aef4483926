namespace ClusterPortal.Agent.Operations.WhatIf;

/// <summary>Resets a virtual node at the earliest moment at which its real watchdog could. The node then stays off.</summary>
internal sealed class VirtualWatchdog
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    /// <summary>An agent reports its timeout with this margin for the driver.</summary>
    private static readonly TimeSpan DriverMargin = TimeSpan.FromSeconds(1);

    private readonly VirtualNode _node;
    private readonly VirtualTime _time;
    private TimeSpan _unfed;

    public VirtualWatchdog(VirtualNode node, VirtualTime time)
    {
        _node = node;
        _time = time;
        _time.After(Interval, Look);
    }

    public string Node => _node.Name;

    /// <value>From the end of the lease. An agent feeds it eight times in each timeout.</value>
    public TimeSpan ResetsAfter => (_node.Watchdog - DriverMargin) * 7 / 8;

    public bool HasReset { get; private set; }

    private void Look()
    {
        if (!_node.IsOn)
            return;
        _unfed = _node.FeedsWatchdog ? TimeSpan.Zero : _unfed + Interval;
        HasReset = _unfed > ResetsAfter;
        if (HasReset)
            _node.PowerOff();
        else
            _time.After(Interval, Look);
    }
}
