using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Health.Checks.Protocols;

/// <summary>
/// radius: asks whether login and password are accepted (RFC 2865), or without a login only whether the server is there (Status-Server, RFC 5997).
/// Request and answer are signed with the shared secret (Message-Authenticator, RFC 3579, 3.2).
/// </summary>
internal static class RadiusCheck
{
    private const byte AccessRequest = 1;
    private const byte AccessAccept = 2;
    private const byte AccessReject = 3;
    private const byte StatusServer = 12;
    private const byte UserName = 1;
    private const byte UserPassword = 2;
    private const byte NasIdentifier = 32;
    private const byte MessageAuthenticator = 80;
    private const int HeaderLength = 20;
    private const int AuthenticatorLength = 16;

    public static async Task<Sentence> RunAsync(Attempt attempt)
    {
        var secret = Encoding.UTF8.GetBytes(attempt.Check.Secret ?? "");
        var request = Request(attempt.Check.Login, attempt.Check.Password ?? "", secret);
        var answer = await Datagrams.AskAsync(attempt, _ => request, datagram => IsAnswer(datagram.Span, request, secret) ? datagram.ToArray() : null);
        return answer[0] switch
        {
            AccessAccept => Sentence.Verbatim("accepted"),
            AccessReject => throw new CheckFailedException($"rejected"),
            var code => throw new CheckFailedException($"radius code {code}"),
        };
    }

    internal static byte[] Request(string? login, string password, byte[] secret)
    {
        var authenticator = RandomNumberGenerator.GetBytes(AuthenticatorLength);
        List<byte> attributes = [];
        Add(attributes, MessageAuthenticator, new byte[AuthenticatorLength]);
        Add(attributes, NasIdentifier, Encoding.UTF8.GetBytes("clusterportal"));
        if (login is not null)
        {
            Add(attributes, UserName, Encoding.UTF8.GetBytes(login));
            Add(attributes, UserPassword, Hidden(Encoding.UTF8.GetBytes(password), authenticator, secret));
        }
        var length = HeaderLength + attributes.Count;
        byte[] packet = [login is null ? StatusServer : AccessRequest, authenticator[0], (byte)(length >> 8), (byte)length, .. authenticator, .. attributes];
        HMACMD5.HashData(secret, packet).CopyTo(packet, HeaderLength + 2);
        return packet;
    }

    /// <summary>Somebody who knows the secret answered this very request.</summary>
    internal static bool IsAnswer(ReadOnlySpan<byte> answer, byte[] request, byte[] secret)
    {
        if (answer.Length < HeaderLength || answer[1] != request[1] || BinaryPrimitives.ReadUInt16BigEndian(answer[2..]) != answer.Length)
            return false;
        // RFC 2865, 3: the response authenticator.
        byte[] signed = [.. answer[..4], .. request.AsSpan(4, AuthenticatorLength), .. answer[HeaderLength..], .. secret];
        return CryptographicOperations.FixedTimeEquals(MD5.HashData(signed), answer.Slice(4, AuthenticatorLength));
    }

    private static void Add(List<byte> attributes, byte type, byte[] value) => attributes.AddRange([type, (byte)(value.Length + 2), .. value]);

    /// <summary>RFC 2865, 5.2: sixteen bytes at a time, each mixed with a hash of the secret and what came before.</summary>
    private static byte[] Hidden(byte[] password, byte[] authenticator, byte[] secret)
    {
        var hidden = new byte[Math.Max(1, (password.Length + 15) / 16) * 16];
        password.CopyTo(hidden, 0);
        var before = authenticator;
        for (var at = 0; at < hidden.Length; at += 16)
        {
            var mask = MD5.HashData([.. secret, .. before]);
            for (var i = 0; i < 16; i++)
                hidden[at + i] ^= mask[i];
            before = hidden[at..(at + 16)];
        }
        return hidden;
    }
}
