using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Health.Checks.Protocols;

/// <summary>
/// pgsql (PostgreSQL's protocol 3.0, "Message Formats" in its manual): signs in, and the requested query must give a row. Without a login a refusal will do:
/// who refuses is there. By hand and not by Npgsql, which takes a buffer of whatever length a server names.
/// </summary>
internal static class PgSqlCheck
{
    private const int Protocol30 = 3 << 16;
    private const int SslRequest = 80877103;
    private const string InvalidAuthorization = "28";
    private const string NoEntry = "28000";

    /// <summary>Like libpq's sslmode=prefer: TLS first, and without it if the handshake fails or pg_hba.conf refuses it.</summary>
    public static async Task<Sentence> RunAsync(Attempt attempt)
    {
        var (mayFallBack, handshaking, encrypted) = (!attempt.Check.VerifyCertificate, false, false);
        try
        {
            await using var server = await Conversation.OpenAsync(attempt);
            if (await OffersTlsAsync(server))
            {
                handshaking = true;
                await server.StartTlsAsync();
                (handshaking, encrypted) = (false, true);
            }

            return encrypted || mayFallBack
                ? await ConverseAsync(attempt, server)
                : throw new CheckFailedException($"the server has no TLS");
        }
        catch (Exception e) when (mayFallBack
            && (handshaking ? e is CheckFailedException or IOException : encrypted && e is RefusedException { Code: NoEntry }))
        {
            await using var plain = await Conversation.OpenAsync(attempt);
            return await ConverseAsync(attempt, plain);
        }
    }

    private static async Task<bool> OffersTlsAsync(Conversation server)
    {
        await server.SendAsync(Message(null, Number(SslRequest)));
        return (await server.ReadAsync(1)).Span[0] switch
        {
            (byte)'S' => true,
            (byte)'N' => false,
            _ => throw new CheckFailedException($"not a PostgreSQL response"),
        };
    }

    private static async Task<Sentence> ConverseAsync(Attempt attempt, Conversation server)
    {
        var check = attempt.Check;
        var user = check.Login ?? "clusterportal";
        byte[] startup = [.. Number(Protocol30), .. Text("user"), .. Text(user), .. Text("database"), .. Text(check.Database ?? user), 0];
        await server.SendAsync(Message(null, startup));
        try
        {
            // PgBouncer's refusals have other codes, so without credentials the request for them is the answer.
            if (!await SignInAsync(server, user, check.Password ?? (check.Login is null ? null : "")))
                return $"answered";
        }
        catch (RefusedException e) when (check.Login is null && e.Code.StartsWith(InvalidAuthorization, StringComparison.Ordinal))
        {
            return $"answered";
        }
        var rows = 0;
        if (check.Request is { Length: > 0 } query)
        {
            await server.SendAsync(Message('Q', Text(query)));
            while (rows == 0 && await NextAsync(server) is var (type, _) && type != 'Z')
                rows += type == 'D' ? 1 : 0;
            if (rows == 0)
                throw new CheckFailedException($"no row returned");
        }
        await server.SendAsync(Message('X', []));
        return rows > 0 ? (Sentence)$"row returned" : $"signed in";
    }

    /// <summary>Until the server is ready for a query.</summary>
    /// <returns>False: it wants a password, and there is none.</returns>
    private static async Task<bool> SignInAsync(Conversation server, string user, string? password)
    {
        var scram = new ScramExchange(password ?? "");
        while (await NextAsync(server) is var (type, body) && type != 'Z')
        {
            if (type != 'R' || Answer(body, user, password ?? "", scram) is not { } answer)
                continue;
            if (password is null)
                return false;
            await server.SendAsync(Message('p', answer));
        }

        return true;
    }

    /// <summary>What the server's request for authentication wants; null: nothing.</summary>
    private static byte[]? Answer(byte[] request, string user, string password, ScramExchange scram)
    {
        var reader = new AnswerReader(request);
        var method = reader.Int32();
        var rest = request[4..];
        switch (method)
        {
            case 0: // ok
                return null;
            case 3: // clear text
                return Text(password);
            case 5: // md5
                return Text("md5" + Md5([.. Encoding.UTF8.GetBytes(Md5(Encoding.UTF8.GetBytes(password + user))), .. rest]));
            case 10 when Encoding.UTF8.GetString(rest).Split('\0').Contains(ScramExchange.Mechanism, StringComparer.Ordinal):
                var first = Encoding.UTF8.GetBytes(scram.First);
                return [.. Text(ScramExchange.Mechanism), .. Number(first.Length), .. first];
            case 11:
                return Encoding.UTF8.GetBytes(scram.Answer(Encoding.UTF8.GetString(rest)));
            case 12 when scram.Verify(Encoding.UTF8.GetString(rest)):
                return null;
            case 12:
                throw new CheckFailedException($"the server failed to prove that it has the password");
            default:
                throw new CheckFailedException($"the server requires an unsupported authentication method ({method})");
        }
    }

    private static async Task<(char Type, byte[] Body)> NextAsync(Conversation server)
    {
        var (type, length) = Head((await server.ReadAsync(5)).Span);
        var body = (await server.ReadAsync(length - 4)).ToArray();
        return type == 'E' ? throw Refusal(body) : (type, body);
    }

    private static (char Type, int Length) Head(ReadOnlySpan<byte> head) => ((char)head[0], BinaryPrimitives.ReadInt32BigEndian(head[1..]));

    private static RefusedException Refusal(byte[] body)
    {
        var fields = Encoding.UTF8.GetString(body).Split('\0').Where(f => f.Length > 1).ToLookup(f => f[0], f => f[1..]);
        return new RefusedException(fields['C'].FirstOrDefault() ?? "",
            fields['M'].FirstOrDefault() is { } text ? Sentence.Verbatim(CheckOutcome.Readable(text)) : $"not a PostgreSQL response");
    }

    private static byte[] Message(char? type, byte[] body) => [.. type is { } letter ? [(byte)letter] : Array.Empty<byte>(), .. Number(body.Length + 4), .. body];

    private static byte[] Number(int number) => [(byte)(number >> 24), (byte)(number >> 16), (byte)(number >> 8), (byte)number];

    private static byte[] Text(string text) => [.. Encoding.UTF8.GetBytes(text), 0];

    private static string Md5(byte[] bytes) => Convert.ToHexStringLower(MD5.HashData(bytes));
}
