using System.Threading.Channels;

namespace ClusterPortal.Server.Agents;

/// <summary>Wakes one loop. Any number of calls before it looks count as one.</summary>
public sealed class Nudge
{
    private readonly Channel<bool> _given =
        Channel.CreateBounded<bool>(new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });

    public void Give() => _given.Writer.TryWrite(item: true);

    public async Task WaitAsync(TimeSpan longest, TimeProvider time, CancellationToken cancellationToken)
    {
        using var timer = time.CreateTimer(_ => Give(), state: null, longest.Ticks > 0 ? longest : TimeSpan.Zero, Timeout.InfiniteTimeSpan);
        await _given.Reader.ReadAsync(cancellationToken);
    }
}
