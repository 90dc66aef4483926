namespace ClusterPortal.Agent.Linux.Netlink;

/// <summary>Reads the beginning of a list. The kernel writes each part only when it is read, so a long list costs no more.</summary>
internal sealed class NetlinkSampler
{
    private readonly NetlinkRequest _request = new(256);
    private readonly byte[] _buffer = new byte[36 * 1024];

    public NetlinkWire Open(int protocol, uint groups) => new(protocol, groups, _buffer);

    /// <summary>Each list has its own socket, because only closing that ends a list early.</summary>
    public (List<T> Items, bool IsWhole) List<T>(int protocol, Action<NetlinkRequest, uint> write, Reading<T> read, int most)
        where T : class
    {
        using var wire = Open(protocol, groups: 0);
        var (items, count) = (new List<T>(), 0);
        write(_request, 1);
        if (wire.Send(_request.Written) != 0)
            return (items, false);
        while (count < most && wire.Receive(out var datagram) == 0)
        {
            foreach (var message in new NetlinkMessages(datagram))
            {
                if (message.Type is NetlinkConstants.Error or NetlinkConstants.Done)
                    return (items, (message.Flags & NetlinkConstants.DumpInterrupted) == 0 && NetlinkAnswer.Read(message).Errno == 0);
                count++;
                if (read(message) is { } item)
                    items.Add(item);
            }
        }

        return (items, false);
    }
}
