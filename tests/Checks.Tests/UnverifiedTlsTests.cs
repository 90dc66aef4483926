using System.Buffers.Binary;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using ClusterPortal.Agent.Host.Health.Checks.Protocols;
using ClusterPortal.Checks.Tests.Servers;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Checks.Tests;

public sealed class UnverifiedTlsTests
{
    private static readonly HealthCheck Check =
        new() { Type = CheckType.Negotiate, Service = "https", Receive = "end$", TimeoutMs = 60_000 };

    private static readonly DateTimeOffset Expiry = new(2061, 2, 3, 4, 5, 6, TimeSpan.Zero);
    private static readonly X509Certificate2 Certificate =
        new CertificateRequest("CN=web", RSA.Create(2048), HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1)
            .CreateSelfSigned(DateTimeOffset.UnixEpoch, Expiry);

    [Theory]
    [InlineData(null)]
    [InlineData("")]
    [InlineData("www.example.org")]
    [InlineData("www.example.org.")]
    [InlineData("www.example.org:8443")]
    [InlineData("my_host")]
    [InlineData("bücher.example")]
    [InlineData("192.0.2.7")]
    [InlineData("[2001:db8::7]")]
    public async Task A_server_gets_the_same_name_and_ciphers_as_from_a_check_that_verifies(string? host)
    {
        var verifying = await OfferAsync(Check with { VirtualHost = host, VerifyCertificate = true });

        Assert.Equal(verifying, await OfferAsync(Check with { VirtualHost = host }));
    }

    [Theory]
    [InlineData(TlsCipherSuite.TLS_RSA_WITH_AES_128_GCM_SHA256)]
    [InlineData(TlsCipherSuite.TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA)]
    [InlineData(TlsCipherSuite.TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256)]
    public async Task A_check_offers_the_ciphers_of_the_host(TlsCipherSuite cipher) =>
        Assert.Matches($"^(.{{4}})*{(int)cipher:X4}", (await OfferAsync(Check))[0]);

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task A_body_of_many_records_ends_with_or_without_close_notify(bool tls12, bool notifies)
    {
        var outcome = await AskTlsAsync(Check, tls12, async (tls, _) =>
        {
            await tls.WriteAsync(Encoding.ASCII.GetBytes($"HTTP/1.0 200 OK\r\n\r\n{new string('x', 200_000)}end"));
            if (notifies)
                await tls.ShutdownAsync();
        });

        Assert.True(outcome.Ok, outcome.Detail.ToString());
        Assert.Equal(new(DateTimeOffset.UnixEpoch, Expiry), outcome.Certificate!.Value);
    }

    [Fact]
    public async Task A_server_may_renegotiate_to_ask_for_a_client_certificate()
    {
        var outcome = await AskTlsAsync(Check, tls12: true, async (tls, _) =>
        {
            await tls.NegotiateClientCertificateAsync();
            await tls.WriteAsync("HTTP/1.0 200 OK\r\n\r\nend"u8.ToArray());
        });

        Assert.True(outcome.Ok, outcome.Detail.ToString());
    }

    [Theory]
    [InlineData(3, "inside a TLS record")]
    [InlineData(5, "inside a TLS record")]
    [InlineData(68, "inside a TLS record")]
    [InlineData(69, "bad record mac")]
    public async Task A_cut_or_forged_record_is_not_the_end_of_the_body(int sent, string detail)
    {
        var outcome = await AskTlsAsync(Check with { NegateReceive = true }, tls12: false, async (tls, raw) =>
        {
            await tls.WriteAsync("HTTP/1.0 200 OK\r\n\r\nbeginning"u8.ToArray());
            byte[] record = [23, 3, 3, 0, 64, .. new byte[64]];
            await raw.WriteAsync(record.AsMemory(0, sent));
        });

        Assert.False(outcome.Ok);
        Assert.Contains(detail, outcome.Detail.ToString(), StringComparison.Ordinal);
    }

    /// <summary>Of a ClientHello (RFC 8446, 4.1.2): the cipher suites, server name, groups, signature algorithms and versions.</summary>
    private static async Task<List<string>> OfferAsync(HealthCheck check)
    {
        var hello = new byte[5];
        var outcome = await AskAsync(check, async raw =>
        {
            await raw.ReadExactlyAsync(hello);
            await raw.ReadExactlyAsync(hello = new byte[Number(3)]);
        });
        Assert.Equal((false, TestFailure.NoAnswer), (outcome.Ok, outcome.Failure));
        var at = 39 + hello[38];
        List<string> offer = [Convert.ToHexString(hello, at + 2, Number(at))];
        for (at += Number(at) + 6; at < hello.Length; at += 4 + Number(at + 2))
        {
            if (Number(at) is 0 or 10 or 13 or 43)
                offer.Add(Convert.ToHexString(hello, at, 4 + Number(at + 2)));
        }

        Assert.InRange(offer.Count, 4, 5);
        return offer;

        int Number(int offset) => BinaryPrimitives.ReadUInt16BigEndian(hello.AsSpan(offset));
    }

    private static Task<CheckOutcome> AskTlsAsync(HealthCheck check, bool tls12, Func<SslStream, Stream, Task> answer) =>
        AskAsync(check, async raw =>
        {
            await using var tls = new SslStream(raw);
            await tls.AuthenticateAsServerAsync(new SslServerAuthenticationOptions
            {
                ServerCertificate = Certificate,
                EnabledSslProtocols = tls12 ? SslProtocols.Tls12 : SslProtocols.Tls13,
                AllowRenegotiation = true,
                RemoteCertificateValidationCallback = (_, certificate, _, _) => certificate is null,
            });
            Assert.NotEqual(0, await tls.ReadAsync(new byte[4096]));
            await answer(tls, raw);
        });

    private static async Task<CheckOutcome> AskAsync(HealthCheck check, Func<Stream, Task> serve)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var outcome = Attempts.RunAsync(check, (IPEndPoint)listener.LocalEndpoint);
        using (var peer = await listener.AcceptTcpClientAsync())
            await serve(peer.GetStream());
        return await outcome;
    }
}
