namespace ClusterPortal.Agent.Operations.WhatIf;

/// <summary>Everything that will happen, one after the other, without waiting for any of it.</summary>
internal sealed class VirtualTime(CancellationToken cancellationToken)
{
    private readonly PriorityQueue<Action, (long At, long Order)> _queue = new();
    private long _order;

    /// <value>Ticks of 100 ns since the start.</value>
    public long Now { get; private set; }

    /// <value>How much has happened: what a prediction costs.</value>
    public long Steps { get; private set; }

    /// <summary>Counts work that has no entry of its own in the queue.</summary>
    public void Spend(int steps) => Steps += steps;

    public void After(TimeSpan delay, Action action) => _queue.Enqueue(action, (Now + Math.Max(0, delay.Ticks), _order++));

    /// <summary>False: more than <paramref name="mostSteps"/> in all; time stands where it was given up.</summary>
    public bool Run(TimeSpan time, long mostSteps)
    {
        var end = Now + time.Ticks;
        while (_queue.TryPeek(out _, out var next) && next.At <= end)
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (Steps++ >= mostSteps)
                return false;
            var action = _queue.Dequeue();
            Now = next.At;
            action();
        }

        Now = end;
        return true;
    }
}
