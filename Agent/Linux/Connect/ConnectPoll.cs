using System.Net;
using System.Net.Sockets;
using ClusterPortal.Agent.Linux.Interop;

namespace ClusterPortal.Agent.Linux.Connect;

/// <summary>
/// Many TCP connects under way at once, for one thread that waits for all of them with poll(2). They leave no garbage behind, and each socket is closed as
/// soon as its connect has ended. Only <see cref="Wake"/> may be called from another thread.
/// </summary>
/// <typeparam name="T">Identifies a connect. One that is an <see cref="IExchange"/> ends only with its response.</typeparam>
public sealed unsafe class ConnectPoll<T> : IDisposable
{
    private const int NonBlockingCloseOnExec = 0x800 | 0x80000; // SOCK_, EFD_ NONBLOCK | CLOEXEC
    private const int SocketLevel = 1; // asm-generic/socket.h SOL_SOCKET
    private const int PendingError = 4; // SO_ERROR
    private const int Linger = 13; // SO_LINGER
    private const int NoSignal = 0x4000; // MSG_NOSIGNAL

    private readonly FileDescriptor _wake;
    private readonly PollEntry[] _entries; // the eventfd, then what is under way without gaps
    private readonly (T Who, long Deadline, int Sent)[] _connects;
    private byte[]? _received;

    /// <param name="capacity">The most connects under way at once.</param>
    /// <exception cref="KernelException">No eventfd: no descriptors are left.</exception>
    public ConnectPoll(int capacity)
    {
        _wake = Libc.EventFd(0, NonBlockingCloseOnExec).OrThrow("make an eventfd");
        _entries = GC.AllocateArray<PollEntry>(capacity + 1, pinned: true); // the kernel writes into it at every wait
        _entries[0] = new PollEntry { Descriptor = (int)_wake.DangerousGetHandle(), Asked = PollEntry.In };
        _connects = new (T, long, int)[capacity + 1];
    }

    /// <value>Connects under way.</value>
    public int Count { get; private set; }

    /// <value>Connections end with a reset, so that a request that was given up is not sent again.</value>
    public bool Resets { get; init; }

    /// <value>Takes an exchange that has connected and sent its request, and its deadline. Returns the deadline for the response.</value>
    public Func<T, long, long> OnSent { get; init; } = static (_, deadline) => deadline;

    public bool IsFull => Count == _connects.Length - 1;

    /// <summary>Begins to connect; there must be room.</summary>
    /// <param name="deadline">When <see cref="Expire"/> gives it up, on any clock.</param>
    /// <returns>Null: it is under way. Else how it ended at once: 0, or an errno.</returns>
    public int? Begin(IPEndPoint server, T who, long deadline)
    {
        var ipv6 = server.AddressFamily == AddressFamily.InterNetworkV6;
        var socket = Libc.OpenSocket(ipv6 ? InternetAddress.Version6 : InternetAddress.Version4, (int)SocketType.Stream | NonBlockingCloseOnExec, 0);
        if (socket < 0)
            return Errno.Last;
        if (Resets)
        {
            var linger = stackalloc int[] { 1, 0 }; // on, for 0 s
            _ = Libc.SetOption(socket, SocketLevel, Linger, linger, 2 * sizeof(int));
        }

        var address = InternetAddress.Of(server);
        var errno = Libc.Connect(socket, &address, ipv6 ? InternetAddress.Length6 : InternetAddress.Length4) == 0 ? 0 : Errno.Last;
        if (errno != Errno.InProgress && (errno != 0 || who is not IExchange))
        {
            _ = Libc.Close(socket);
            return errno;
        }

        Count++;
        _entries[Count] = new PollEntry { Descriptor = socket, Asked = PollEntry.Out };
        _connects[Count] = (who, deadline, 0);
        return null;
    }

    /// <summary>Waits until a connect ends, somebody calls <see cref="Wake"/>, or the time is over.</summary>
    /// <param name="milliseconds">0: looks only.</param>
    /// <param name="ended">Takes each connect that ended, with 0 or its errno; it may begin others.</param>
    /// <exception cref="KernelException">poll(2) failed.</exception>
    public void Wait(int milliseconds, Action<T, int> ended)
    {
        fixed (PollEntry* entries = _entries)
        {
            if (Libc.Poll(entries, (nuint)(Count + 1), milliseconds) < 0)
            {
                if (Errno.Last != Errno.Interrupted)
                    throw new KernelException("wait for connects", Errno.Last);
                return;
            }
        }

        if (_entries[0].Got != 0)
        {
            ulong count;
            _ = Libc.Read(_wake, &count, sizeof(ulong));
        }

        // Backwards: what takes the place of one that goes was looked at already.
        for (var i = Count; i > 0; i--)
        {
            if (_entries[i].Got != 0 && Advance(i) is { } errno)
                End(i, errno, ended);
        }
    }

    /// <summary>Gives up what is under way beyond its deadline.</summary>
    /// <param name="expired">Takes each with ETIMEDOUT.</param>
    /// <returns>The next deadline; <see cref="long.MaxValue"/>: there is none.</returns>
    public long Expire(long now, Action<T, int> expired)
    {
        var next = long.MaxValue;
        for (var i = Count; i > 0; i--)
        {
            if (_connects[i].Deadline <= now)
                End(i, Errno.TimedOut, expired);
            else
                next = Math.Min(next, _connects[i].Deadline);
        }

        return next;
    }

    /// <summary>Ends the current wait, or the next one at once. Callable from any thread.</summary>
    public void Wake()
    {
        ulong one = 1;
        _ = Libc.Write(_wake, &one, sizeof(ulong)); // EAGAIN: the counter is full, so the wait ends anyway
    }

    public void Dispose()
    {
        for (; Count > 0; Count--)
            _ = Libc.Close(_entries[Count].Descriptor);
        _wake.Dispose();
    }

    /// <summary>Null: the connection stays open. Otherwise 0 or the errno that ended it.</summary>
    private int? Advance(int at)
    {
        if (_connects[at].Who is not IExchange exchange)
            return _entries[at].Got == PollEntry.Out ? 0 : ErrorOf(_entries[at].Descriptor);
        return _entries[at].Asked == PollEntry.Out ? Send(at, exchange.Request[_connects[at].Sent..]) : Receive(at, exchange);
    }

    /// <summary>After a failed connect, send(2) returns its error.</summary>
    private int? Send(int at, ReadOnlySpan<byte> unsent)
    {
        fixed (byte* bytes = unsent)
        {
            var count = (int)Libc.Send(_entries[at].Descriptor, bytes, unsent.Length, NoSignal);
            if (count < 0)
                return LastFailure();
            _connects[at].Sent += count;
            if (count == unsent.Length)
            {
                _entries[at].Asked = PollEntry.In;
                _connects[at].Deadline = OnSent(_connects[at].Who, _connects[at].Deadline);
            }

            return null;
        }
    }

    private int? Receive(int at, IExchange exchange)
    {
        fixed (byte* bytes = _received ??= new byte[64 * 1024])
        {
            var count = (int)Libc.Receive(_entries[at].Descriptor, bytes, _received.Length, 0);
            return count < 0 ? LastFailure() : exchange.Receive(_received.AsSpan(0, count)) || count == 0 ? 0 : null;
        }
    }

    private static int? LastFailure() => Errno.Last is var errno and not (Errno.Again or Errno.Interrupted) ? errno : null;

    private void End(int at, int errno, Action<T, int> ended)
    {
        _ = Libc.Close(_entries[at].Descriptor);
        var who = _connects[at].Who;
        (_entries[at], _connects[at]) = (_entries[Count], _connects[Count]);
        _connects[Count--] = default;
        ended(who, errno);
    }

    private static int ErrorOf(int socket)
    {
        int error = 0, length = sizeof(int);
        return Libc.GetOption(socket, SocketLevel, PendingError, &error, &length) == 0 ? error : Errno.Last;
    }
}
