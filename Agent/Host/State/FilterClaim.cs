using System.Net.Sockets;
using ClusterPortal.Agent.Linux.Files;

namespace ClusterPortal.Agent.Host.State;

/// <summary>
/// Settles which agent has the VIP filter, of which a network namespace has only one. The holder listens on an abstract socket, which
/// belongs to that namespace and ends with the process. The name contains the identity of the state directory, so that two processes
/// of one agent can both hold the claim during a restart in place. One thread at a time.
/// </summary>
public sealed class FilterClaim(string stateDirectory) : IDisposable
{
    private const string Prefix = "clusterportal-filter/";
    private const string SocketList = "/proc/thread-self/net/unix";

    private readonly string _ownPrefix = Prefix + (FileIdentity.Of(stateDirectory) is { } state ? $"{state.Device}:{state.Inode}/" : "/");
    private Socket? _socket;

    /// <summary>Another agent had the filter when this one started, so this one runs without a filter.</summary>
    public bool IsLost { get; private set; }

    public bool IsHeld { get; private set; }

    /// <summary>At the agent's start. One that needs the filter takes it at once, because two agents often start together.</summary>
    public void Begin(bool needsFilter) => IsLost = needsFilter ? !TryTake() : IsHeldByAnother();

    /// <summary>The socket is bound before the others are listed, so of two agents that ask at once, at most one succeeds.</summary>
    public bool TryTake()
    {
        if (IsHeld)
            return true;
        _socket = TryListen(_ownPrefix + Guid.NewGuid().ToString("N"));
        IsHeld = !IsHeldByAnother();
        if (!IsHeld)
            Release();
        return IsHeld;
    }

    public void Release()
    {
        _socket?.Dispose();
        _socket = null;
        IsHeld = false;
    }

    public bool IsHeldByAnother() => Claims().Where(name => !name.StartsWith(_ownPrefix, StringComparison.Ordinal)).Any(IsRoots);

    public void Dispose() => Release();

    // A security policy that forbids the socket must not cost the only agent its filter.
    private static Socket? TryListen(string name)
    {
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            socket.Bind(EndPoint(name));
            socket.Listen();
            return socket;
        }
        catch (SocketException)
        {
            socket.Dispose();
            return null;
        }
    }

    private static HashSet<string> Claims()
    {
        const string mark = " @" + Prefix;
        try
        {
            return [with(StringComparer.Ordinal), .. File.ReadLines(SocketList)
                .Where(line => line.Contains(mark, StringComparison.Ordinal))
                .Select(line => line[(line.IndexOf(mark, StringComparison.Ordinal) + " @".Length)..])];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return [with(StringComparer.Ordinal)];
        }
    }

    // Any user can bind such a name. The kernel tells the listener's user ID without its help, so a paused agent still counts.
    private static bool IsRoots(string name)
    {
        const int socketLevel = 1, peerCredentials = 17, userOffset = 4; // SOL_SOCKET, SO_PEERCRED, struct ucred
        Span<byte> credentials = stackalloc byte[12];
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified) { Blocking = false };
        try
        {
            socket.Connect(EndPoint(name));
            socket.GetRawSocketOption(socketLevel, peerCredentials, credentials);
            return BitConverter.ToUInt32(credentials[userOffset..]) == 0;
        }
        catch (Exception e) when (e is SocketException or ArgumentException)
        {
            return false;
        }
    }

    private static UnixDomainSocketEndPoint EndPoint(string name) => new("\0" + name);
}
