using System.Buffers.Binary;
using System.Net.Security;

namespace ClusterPortal.Agent.Linux.Tls;

/// <summary>The ciphers that this host's OpenSSL offers, as for curl. SslStream offers fewer, and fails on older servers.</summary>
public static class HostCiphers
{
    /// <summary>In a ClientHello, after two headers, the version and the random bytes (RFC 8446, 4.1.2).</summary>
    private const int SessionIdAt = 5 + 4 + 2 + 32;

    /// <value>Null on a host without OpenSSL 3.</value>
    public static CipherSuitesPolicy? Policy => TlsSession.IsSupported ? field ??= FromClientHello() : null;

    private static CipherSuitesPolicy FromClientHello()
    {
        using var session = new TlsSession();
        var hello = new byte[4096];
        session.TryHandshake();
        session.TakeOutput(hello);
        var listAt = SessionIdAt + 1 + hello[SessionIdAt];
        var list = hello.Skip(listAt + 2).Take(BinaryPrimitives.ReadUInt16BigEndian(hello.AsSpan(listAt)));
        return new(list.Chunk(2).Select(id => (TlsCipherSuite)BinaryPrimitives.ReadUInt16BigEndian(id)).Where(Enum.IsDefined));
    }
}
