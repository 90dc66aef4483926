using System.Runtime.InteropServices;
using ClusterPortal.Agent.Linux.Interop;

namespace ClusterPortal.Agent.Linux.Netlink;

/// <summary>
/// Questions to the kernel and their answers. It takes answers to the request it sent last alone, and whole.
/// For one thread at a time: who owns it locks.
/// </summary>
internal sealed class NetlinkSocket(INetlinkWire wire) : IDisposable
{
    private const int DumpAttempts = 8;

    private uint _sequence;

    /// <param name="protocol">NETLINK_ROUTE and so on.</param>
    /// <param name="groups">Multicast groups to hear, as bits (netlink(7) nl_groups).</param>
    /// <exception cref="KernelException">The kernel has no such protocol, or no descriptors are left.</exception>
    public NetlinkSocket(int protocol, uint groups = 0)
        : this(new NetlinkWire(protocol, groups))
    {
    }

    public SafeHandle Handle => wire.Handle;

    /// <summary>For the next message; never 0, which notifications carry.</summary>
    public uint NextSequence() => Reserve(1);

    /// <summary>The first of so many numbers in a row.</summary>
    public uint Reserve(int count)
    {
        if (_sequence > uint.MaxValue - (uint)count)
            _sequence = 0;
        var first = _sequence + 1;
        _sequence += (uint)count;
        return first;
    }

    /// <summary>Sends and waits for the acknowledgement (or error) of the message numbered <paramref name="until"/>.</summary>
    /// <param name="from">The first number sent: an error to any message from there on counts, the first wins.</param>
    public NetlinkAnswer Request(NetlinkRequest request, uint from, uint until)
    {
        var errno = wire.Send(request.Written);
        if (errno != 0)
            return NetlinkAnswer.OfSocket(errno);
        var first = NetlinkAnswer.Done;
        while (true)
        {
            errno = wire.Receive(out var datagram);
            if (errno != 0)
                return NetlinkAnswer.OfSocket(errno);
            foreach (var message in new NetlinkMessages(datagram))
            {
                if (message.Type != NetlinkConstants.Error || !IsAnswer(message, from, until))
                    continue;
                var answer = NetlinkAnswer.Read(message);
                if (first.Errno == 0)
                    first = answer;
                // The very first of a batch failing is an error of the batch as a whole: nothing else follows.
                if (message.Sequence == until || message.Sequence == from && answer.Errno != 0)
                    return first;
            }
        }
    }

    /// <summary>
    /// Sends messages of which the last alone asks for an acknowledgement, and waits for that; every refusal comes by itself.
    /// </summary>
    /// <param name="refused">Hears how many messages came before the refused one, and why.</param>
    /// <returns>0, or what went wrong with the socket: then it is not known what became of the messages.</returns>
    public int Exchange(NetlinkRequest request, uint from, uint until, Action<int, NetlinkAnswer> refused)
    {
        var errno = wire.Send(request.Written);
        while (errno == 0 && (errno = wire.Receive(out var datagram)) == 0)
        {
            foreach (var message in new NetlinkMessages(datagram))
            {
                if (message.Type != NetlinkConstants.Error || !IsAnswer(message, from, until))
                    continue;
                var answer = NetlinkAnswer.Read(message);
                if (answer.Errno != 0)
                    refused((int)(message.Sequence - from), answer);
                if (message.Sequence == until)
                    return 0;
            }
        }

        return errno;
    }

    /// <summary>
    /// Sends and reads each message of the answer until it ends. A dump that was changed under way (NLM_F_DUMP_INTR), lost parts (ENOBUFS)
    /// or came cut off (EMSGSIZE) is asked for again.
    /// </summary>
    /// <param name="write">Writes one request with this sequence number.</param>
    /// <param name="read">Called for each message; what it answers is kept unless null.</param>
    public NetlinkAnswer Collect<T>(NetlinkRequest request, Action<NetlinkRequest, uint> write, Reading<T> read, List<T> results)
        where T : class
    {
        for (var attempt = 0; attempt < DumpAttempts; attempt++)
        {
            results.Clear();
            var sequence = NextSequence();
            write(request, sequence);
            var errno = wire.Send(request.Written);
            if (errno != 0)
                return NetlinkAnswer.OfSocket(errno);
            if (CollectOnce(sequence, read, results, out var answer))
                return answer;
        }

        return new NetlinkAnswer(Errno.Again, $"the list changed or was truncated while it was read, {DumpAttempts} times");
    }

    /// <summary>Waits for a datagram to a multicast group; 0 or an errno.</summary>
    public int Receive(out ReadOnlySpan<byte> datagram) => wire.Receive(out datagram);

    public void Dispose() => wire.Dispose();

    /// <summary>False: to be asked again.</summary>
    private bool CollectOnce<T>(uint sequence, Reading<T> read, List<T> results, out NetlinkAnswer answer)
        where T : class
    {
        var interrupted = false;
        while (true)
        {
            var errno = wire.Receive(out var datagram);
            answer = NetlinkAnswer.OfSocket(errno);
            if (errno is Errno.NoBuffers or Errno.MessageSize)
            {
                // The kernel begins no other list before this one has been read to its end.
                interrupted = true;
                continue;
            }

            if (errno != 0)
                return !interrupted;
            foreach (var message in new NetlinkMessages(datagram))
            {
                if (!IsAnswer(message, sequence, sequence))
                    continue;
                interrupted |= (message.Flags & NetlinkConstants.DumpInterrupted) != 0;
                if (message.Type is NetlinkConstants.Error or NetlinkConstants.Done)
                {
                    answer = NetlinkAnswer.Read(message);
                    return answer.Errno != Errno.Busy && (!interrupted || answer.Errno != 0);
                }

                if (read(message) is { } result)
                    results.Add(result);
                if ((message.Flags & NetlinkConstants.Multi) == 0)
                    return true; // a single answer; no acknowledgement was asked for
            }
        }
    }

    // Answers to what was given up before (a timeout) have an older number and are passed over.
    private bool IsAnswer(NetlinkMessage message, uint from, uint until) =>
        message.Port == wire.Port && message.Sequence - from <= until - from;
}

/// <summary>Makes something of a message, or passes over it with null.</summary>
internal delegate T? Reading<out T>(NetlinkMessage message)
    where T : class;
