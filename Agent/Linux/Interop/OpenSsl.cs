using System.Runtime.InteropServices;

namespace ClusterPortal.Agent.Linux.Interop;

/// <summary>The client side of OpenSSL 3. Each function has a manual page under its name.</summary>
internal static unsafe partial class OpenSsl
{
    public const string Ssl = "libssl.so.3";
    public const int WantRead = 2; // ssl.h SSL_ERROR_WANT_READ
    public const int ZeroReturn = 6; // SSL_ERROR_ZERO_RETURN
    public const int SetServerName = 55; // SSL_CTRL_SET_TLSEXT_HOSTNAME
    public const ulong NoCleanupAtExit = 0x80000; // crypto.h OPENSSL_INIT_NO_ATEXIT

    private const string Crypto = "libcrypto.so.3";

    [LibraryImport(Ssl)]
    public static partial int OPENSSL_init_ssl(ulong options, nint settings);

    [LibraryImport(Ssl)]
    public static partial nint TLS_client_method();

    [LibraryImport(Ssl)]
    public static partial nint SSL_CTX_new(nint method);

    [LibraryImport(Ssl)]
    public static partial void SSL_CTX_set_cert_verify_callback(nint context, delegate* unmanaged<nint, nint, int> verify, nint argument);

    [LibraryImport(Ssl)]
    public static partial Connection SSL_new(nint context);

    [LibraryImport(Ssl)]
    public static partial void SSL_set_bio(Connection ssl, nint input, nint output);

    [LibraryImport(Ssl, StringMarshalling = StringMarshalling.Utf8)]
    public static partial nint SSL_ctrl(Connection ssl, int command, nint number, string text);

    [LibraryImport(Ssl)]
    public static partial int SSL_connect(Connection ssl);

    [LibraryImport(Ssl)]
    public static partial int SSL_read(Connection ssl, Span<byte> bytes, int count);

    [LibraryImport(Ssl)]
    public static partial int SSL_write(Connection ssl, ReadOnlySpan<byte> bytes, int count);

    [LibraryImport(Ssl)]
    public static partial int SSL_get_error(Connection ssl, int result);

    [LibraryImport(Ssl)]
    public static partial nint SSL_get0_peer_certificate(Connection ssl);

    [LibraryImport(Crypto)]
    public static partial nint BIO_s_mem();

    [LibraryImport(Crypto)]
    public static partial nint BIO_new(nint method);

    [LibraryImport(Crypto)]
    public static partial int BIO_read(nint bio, Span<byte> bytes, int count);

    [LibraryImport(Crypto)]
    public static partial int BIO_write(nint bio, ReadOnlySpan<byte> bytes, int count);

    [LibraryImport(Crypto)]
    public static partial nint X509_get0_notAfter(nint certificate);

    [LibraryImport(Crypto)]
    public static partial nint X509_get0_notBefore(nint certificate);

    /// <param name="fields">A struct tm.</param>
    [LibraryImport(Crypto)]
    public static partial int ASN1_TIME_to_tm(nint time, Span<int> fields);

    [LibraryImport(Crypto)]
    public static partial void ERR_clear_error();

    [LibraryImport(Crypto)]
    public static partial nuint ERR_get_error();

    [LibraryImport(Crypto)]
    public static partial nint ERR_reason_error_string(nuint error);

    [LibraryImport(Ssl)]
    private static partial void SSL_free(nint ssl);

    /// <summary>An SSL object, which also owns its BIOs.</summary>
    public sealed class Connection() : SafeHandle(0, ownsHandle: true)
    {
        public override bool IsInvalid => handle == 0;

        protected override bool ReleaseHandle()
        {
            SSL_free(handle);
            return true;
        }
    }
}
