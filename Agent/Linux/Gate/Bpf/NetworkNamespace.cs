using ClusterPortal.Agent.Linux.Files;
using ClusterPortal.Agent.Linux.Interop;

namespace ClusterPortal.Agent.Linux.Gate;

/// <summary>
/// The network namespace of the thread that made this object. A netlink socket stays in its namespace whichever thread uses it, but
/// bpf(2) goes by the caller's, where the same index is another interface.
/// </summary>
internal sealed class NetworkNamespace : IDisposable
{
    private const string OfThread = "/proc/thread-self/ns/net";
    private const int ReadOnlyUntilExec = 0x80000; // O_RDONLY | O_CLOEXEC
    private const int Network = 0x4000_0000; // CLONE_NEWNET

    private readonly FileIdentity? _identity = FileIdentity.Of(OfThread);
    private readonly FileDescriptor _handle = Libc.Open(OfThread, ReadOnlyUntilExec);

    /// <summary>The calling thread is in this namespace until the result is disposed. Null: it is there already.</summary>
    public IDisposable? Enter()
    {
        if (FileIdentity.Of(OfThread) == _identity)
            return null;
        var visit = new Visit(Libc.Open(OfThread, ReadOnlyUntilExec));
        Switch(_handle);
        return visit;
    }

    public void Dispose() => _handle.Dispose();

    private static void Switch(FileDescriptor target) => Errno.OrThrow(Libc.SetNamespace(target, Network), "enter a network namespace");

    private sealed class Visit(FileDescriptor origin) : IDisposable
    {
        public void Dispose()
        {
            Switch(origin);
            origin.Dispose();
        }
    }
}
