using System.Runtime.CompilerServices;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Server.Live;

/// <summary>
/// The newest value, and a way to wait for a newer one. Readers hold their own place: a slow one skips to
/// the newest, one that goes away is forgotten with it, and nothing is lost between reading what is now and waiting for what comes.
/// One writer.
/// </summary>
public sealed class Broadcast<T>(T first)
{
    private sealed class Link(T value)
    {
        public T Value { get; } = value;

        /// <summary>True: there is a newer one; false: there will be none. Not that one itself, or a reader would keep all values since its first.</summary>
        public TaskCompletionSource<bool> Replaced { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    private volatile Link _newest = new(first);
    private int _readers;

    public T Now => _newest.Value;

    /// <value>Somebody is following a feed.</value>
    public bool HasReaders => Volatile.Read(ref _readers) > 0;

    public void Publish(T value)
    {
        var next = new Link(value);
        var before = _newest;
        _newest = next;
        before.Replaced.TrySetResult(true);
    }

    /// <summary>Nothing more is published: all feeds end.</summary>
    public void End() => _newest.Replaced.TrySetResult(false);

    public Feed<T> Watch()
    {
        var now = _newest;
        return new(now.Value, After(now));
    }

    private async IAsyncEnumerable<T> After(Link link, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        Interlocked.Increment(ref _readers);
        try
        {
            while (await link.Replaced.Task.WaitAsync(cancellationToken))
            {
                link = _newest;
                yield return link.Value;
            }
        }
        finally
        {
            Interlocked.Decrement(ref _readers);
        }
    }
}
