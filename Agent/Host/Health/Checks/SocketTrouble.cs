using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Health.Checks;

/// <summary>What an errno of a socket says of a check.</summary>
internal static class SocketTrouble
{
    public const int Refused = 111; // ECONNREFUSED

    /// <summary>asm-generic/errno.h, for people.</summary>
    public static Sentence Words(int errno) => errno switch
    {
        101 => $"network unreachable", // ENETUNREACH
        104 => $"connection reset", // ECONNRESET
        110 => $"connection timed out", // ETIMEDOUT
        Refused => $"connection refused",
        113 => $"no route to host", // EHOSTUNREACH
        _ => Sentence.Verbatim(KernelError.Name(errno)),
    };

    /// <summary>This node has no descriptor, port or memory left to ask with: that says nothing about the server.</summary>
    public static bool IsOurs(int errno) => errno is
        11 or // EAGAIN: no free port, connect(2)
        12 or // ENOMEM
        23 or 24 or // ENFILE, EMFILE
        99 or // EADDRNOTAVAIL: no free port, ip(7)
        105; // ENOBUFS
}
