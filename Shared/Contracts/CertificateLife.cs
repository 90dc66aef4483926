using System.Security.Cryptography.X509Certificates;

namespace ClusterPortal.Shared.Contracts;

/// <summary>For how long a certificate is valid.</summary>
/// <param name="Begins">Null: not known.</param>
public readonly record struct CertificateLife(DateTimeOffset? Begins, DateTimeOffset Ends)
{
    private const int LastPart = 5;

    private static readonly TimeSpan Notice = TimeSpan.FromDays(14);

    public static CertificateLife Of(X509Certificate2 certificate) =>
        new(new DateTimeOffset(certificate.NotBefore).ToUniversalTime(), new DateTimeOffset(certificate.NotAfter).ToUniversalTime());

    /// <summary>In its last two weeks. One that lives only for days is renewed later, so it gets the last fifth of its life.</summary>
    public bool IsEnding(DateTimeOffset now) =>
        Ends - now < Notice && (Begins is not { } begins || Ends - now < (Ends - begins) / LastPart);
}
