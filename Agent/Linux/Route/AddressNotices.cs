using ClusterPortal.Agent.Linux.Interop;
using ClusterPortal.Agent.Linux.Netlink;
using ClusterPortal.Agent.Linux.Time;

namespace ClusterPortal.Agent.Linux.Route;

/// <summary>The kernel's notices about links and addresses, gathered until they pause.</summary>
internal sealed class AddressNotices : IDisposable
{
    /// <summary>
    /// "ip address flush" deletes until nothing is left and gives up after ten rounds, so it must finish before a repair.
    /// </summary>
    private static readonly TimeSpan Quiet = TimeSpan.FromMilliseconds(20);

    /// <summary>Notices that never pause are still reported after this many waits.</summary>
    private const int MostWaits = 12;

    private const int MostDatagrams = 10_000;

    private readonly NetlinkSocket _socket = new(NetlinkConstants.Route, RouteConstants.LinkGroup | RouteConstants.AddressGroups);
    private AddressChanges _changes = new();

    public void Watch(Action<AddressChanges> changed, CancellationToken cancellationToken)
    {
        using var waiter = new EventLoopWaiter(capacity: 1);
        waiter.Add(_socket.Handle);
        using var cancelled = cancellationToken.Register(waiter.Wake);
        changed(new());
        while (!cancellationToken.IsCancellationRequested)
        {
            waiter.Wait(long.MaxValue);
            var waits = 0;
            do
            {
                // Also before the first reading: a batch of renewals then wakes this thread once, not once for each address.
                cancellationToken.WaitHandle.WaitOne(Quiet);
            }
            while (Drain(waiter) && ++waits < MostWaits);
            if (waits == 0)
                continue;
            changed(_changes);
            _changes = new();
        }
    }

    public void Dispose() => _socket.Dispose();

    /// <summary>True: something of interest was among the waiting notices, or may have been lost.</summary>
    private bool Drain(EventLoopWaiter waiter)
    {
        var news = false;
        for (var i = 0; i < MostDatagrams && waiter.Wait(0).HasFlag(WaitEnd.Socket); i++)
        {
            var errno = _socket.Receive(out var datagram);
            if (errno is not (0 or Errno.Again or Errno.NoBuffers or Errno.MessageSize))
                throw new KernelException("watch links", errno);
            news |= errno != 0;
            try
            {
                foreach (var message in new NetlinkMessages(datagram))
                    news |= Read(message);
            }
            catch (NetlinkFormatException e)
            {
                throw new KernelException("watch links", Errno.BadMessage, e.Message);
            }
        }

        return news;
    }

    private bool Read(NetlinkMessage message)
    {
        if (message.Type == RouteConstants.NewAddress)
            return (message.Header<AddressHeader>().Flags & RouteConstants.Permanent) != 0;
        if (AddressMessage.ReadDeleted(message) is { } deleted)
            _changes.Removed.Add(deleted.Address);
        if (LinkMessage.Read(message) is not { } link)
            return message.Type == RouteConstants.DeleteAddress;
        if (!link.Carrier || LinkMessage.IsFailover(message))
            _changes.Disturbed.Add(link.Index);
        return true;
    }
}
