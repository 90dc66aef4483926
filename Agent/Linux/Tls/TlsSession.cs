using System.Net;
using System.Runtime.InteropServices;
using System.Security.Authentication;
using ClusterPortal.Shared.Contracts;
using static ClusterPortal.Agent.Linux.Interop.OpenSsl;

namespace ClusterPortal.Agent.Linux.Tls;

/// <summary>The state of one TLS client connection that accepts any certificate. The caller carries its records.</summary>
/// <remarks>OpenSSL queues errors for each thread, so every operation clears the queue, and reads it before it returns.</remarks>
internal sealed class TlsSession : IDisposable
{
    private static readonly nint Context = CreateContext();

    private readonly Connection _ssl;
    private readonly nint _input;
    private readonly nint _output;

    public TlsSession()
    {
        _ssl = SSL_new(Context);
        if (_ssl.IsInvalid)
            throw new IOException(TakeError());
        (_input, _output) = (BIO_new(BIO_s_mem()), BIO_new(BIO_s_mem()));
        SSL_set_bio(_ssl, _input, _output); // if one is null, the handshake fails
    }

    public static bool IsSupported => Context != 0;

    public CertificateLife? Certificate =>
        SSL_get0_peer_certificate(_ssl) is not 0 and var certificate && TimeOf(X509_get0_notAfter(certificate)) is { } ends
            ? new(TimeOf(X509_get0_notBefore(certificate)), ends)
            : null;

    /// <summary>SNI takes no address (RFC 6066, 3). OpenSSL leaves out a name that is empty or too long.</summary>
    public void IndicateServerName(string host)
    {
        if (!IPAddress.IsValid(host))
            _ = SSL_ctrl(_ssl, SetServerName, 0, host);
    }

    /// <summary>False: it needs more input.</summary>
    public bool TryHandshake()
    {
        ERR_clear_error();
        var result = SSL_connect(_ssl);
        return result == 1 || SSL_get_error(_ssl, result) == WantRead ? result == 1 : throw new AuthenticationException(TakeError());
    }

    /// <summary>Null: it needs more input. 0: the server has sent close_notify.</summary>
    public int? Decrypt(Span<byte> plain)
    {
        ERR_clear_error();
        var count = SSL_read(_ssl, plain, plain.Length);
        return count > 0 ? count : SSL_get_error(_ssl, count) switch
        {
            WantRead => null,
            ZeroReturn => 0,
            _ => throw new IOException(TakeError()),
        };
    }

    /// <summary>False: the server is renegotiating, so repeat the call after more input.</summary>
    public bool TryEncrypt(ReadOnlySpan<byte> plain)
    {
        ERR_clear_error();
        var count = SSL_write(_ssl, plain, plain.Length);
        return count > 0 || SSL_get_error(_ssl, count) == WantRead ? count > 0 : throw new IOException(TakeError());
    }

    public void AddInput(ReadOnlySpan<byte> records)
    {
        ObjectDisposedException.ThrowIf(_ssl.IsClosed, this);
        if (BIO_write(_input, records, records.Length) != records.Length)
            throw new IOException(TakeError());
    }

    public int TakeOutput(Span<byte> records)
    {
        ObjectDisposedException.ThrowIf(_ssl.IsClosed, this);
        return Math.Max(0, BIO_read(_output, records, records.Length));
    }

    public void Dispose() => _ssl.Dispose();

    private static DateTimeOffset? TimeOf(nint time)
    {
        Span<int> tm = stackalloc int[16];
        return ASN1_TIME_to_tm(time, tm) == 1 && tm[5] + 1900 is > 0 and var year
            ? new DateTimeOffset(year, tm[4] + 1, tm[3], tm[2], tm[1], tm[0], TimeSpan.Zero)
            : null;
    }

    private static unsafe nint CreateContext()
    {
        // A check may still be running when the process exits.
        if (!NativeLibrary.TryLoad(Ssl, out _) || OPENSSL_init_ssl(NoCleanupAtExit, 0) != 1)
            return 0;
        var context = SSL_CTX_new(TLS_client_method());
        if (context == 0)
            return 0;
        SSL_CTX_set_cert_verify_callback(context, &AcceptChain, 0);
        return context;
    }

    /// <summary>Otherwise OpenSSL builds the chain and ignores the result. The server must still prove that it has the key.</summary>
    [UnmanagedCallersOnly]
    private static int AcceptChain(nint chain, nint argument) => 1;

    private static string TakeError()
    {
        var reason = Marshal.PtrToStringUTF8(ERR_reason_error_string(ERR_get_error()));
        ERR_clear_error();
        return reason ?? "the server ended the TLS session";
    }
}
