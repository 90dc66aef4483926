using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Health.Checks.Protocols;

/// <summary>
/// mysql (client/server protocol of MySQL 4.1 and later, "Connection Phase" in its internals manual): signs in, and the requested query must give a row. Without a
/// login a refusal will do: who refuses is there. A bare connect would not: after a hundred of them the server locks the director out (max_connect_errors).
/// </summary>
internal static class MySqlCheck
{
    private const uint ConnectWithDatabase = 0x8;
    private const uint Ssl = 0x800;

    /// <summary>Long passwords, protocol 4.1, secure connection, authentication by plugins.</summary>
    private const uint Capabilities = 0x1 | 0x200 | 0x8000 | 0x80000;

    private const byte Ok = 0x00;
    private const byte MoreData = 0x01;
    private const byte EndOfData = 0xFE;
    private const byte Error = 0xFF;
    private const string AccessDenied = "1045";
    private const string NativePassword = "mysql_native_password";
    private const string Sha2Password = "caching_sha2_password";

    public static async Task<Sentence> RunAsync(Attempt attempt)
    {
        var check = attempt.Check;
        await using var conversation = await Conversation.OpenAsync(attempt);
        var server = new Packets(conversation);
        var greeting = Greeting(await server.ReadAsync());
        attempt.Heard = greeting.Version;
        try
        {
            await SignInAsync(attempt, conversation, server, greeting);
        }
        catch (RefusedException e) when (check.Login is null && e.Code == AccessDenied)
        {
            return $"answered";
        }
        if (check.Request is not { Length: > 0 } query)
            return $"signed in";
        await server.AskAsync([3, .. Encoding.UTF8.GetBytes(query)]); // COM_QUERY
        var columns = await server.ReadAsync();
        while (columns[0] != Ok && !IsEnd(await server.ReadAsync()))
        {
        }
        return columns[0] != Ok && !IsEnd(await server.ReadAsync())
            ? (Sentence)$"row returned"
            : throw new CheckFailedException($"no row returned");
    }

    private static async Task SignInAsync(Attempt attempt, Conversation conversation, Packets server, Hello greeting)
    {
        var check = attempt.Check;
        var capabilities = Capabilities | (check.Database is null ? 0 : ConnectWithDatabase);
        // MySQL 8 takes the password itself over TLS alone.
        var tls = check.VerifyCertificate || check.Login is not null && greeting is { Plugin: Sha2Password, HasTls: true };
        if (tls)
        {
            capabilities |= Ssl;
            await server.SendAsync(ClientHead(capabilities));
            await conversation.StartTlsAsync();
        }
        var password = check.Password ?? "";
        var plugin = greeting.Plugin == Sha2Password ? Sha2Password : NativePassword;
        var proof = Proof(plugin, password, greeting.Salt);
        await server.SendAsync([.. ClientHead(capabilities), .. Text(check.Login ?? ""), (byte)proof.Length, .. proof, .. check.Database is { } database ? Text(database) : [], .. Text(plugin)]);
        while (await server.ReadAsync() is var answer && answer[0] != Ok)
        {
            if (answer[0] == EndOfData)
                await server.SendAsync(Switch(answer, password));
            else if (answer is [MoreData, 4, ..] && tls)
                await server.SendAsync(Text(password));
            else if (answer is not [MoreData, 3, ..]) // 3: it knows the proof already, and says ok next
                throw new CheckFailedException($"the server requires an unsupported authentication method");
        }
    }

    /// <summary>The server wants another plugin, with another salt.</summary>
    private static byte[] Switch(byte[] request, string password)
    {
        var reader = new AnswerReader(request.AsSpan(1));
        var plugin = reader.Text();
        return plugin is NativePassword or Sha2Password
            ? Proof(plugin, password, reader.Bytes(20).ToArray())
            : throw new CheckFailedException($"the server requires the unsupported authentication method {CheckOutcome.Readable(plugin)}");
    }

    private static byte[] Proof(string plugin, string password, byte[] salt)
    {
        if (password.Length == 0)
            return [];
        var bytes = Encoding.UTF8.GetBytes(password);
        var (once, mask) = plugin == NativePassword
            ? (SHA1.HashData(bytes), SHA1.HashData([.. salt, .. SHA1.HashData(SHA1.HashData(bytes))]))
            : (SHA256.HashData(bytes), SHA256.HashData([.. SHA256.HashData(SHA256.HashData(bytes)), .. salt]));
        return [.. once.Zip(mask, (a, b) => (byte)(a ^ b))];
    }

    private static Hello Greeting(byte[] packet)
    {
        var reader = new AnswerReader(packet);
        if (reader.Byte() != 10)
            throw new CheckFailedException($"not a MySQL response");
        var version = reader.Text();
        reader.Bytes(4); // thread
        var salt = reader.Bytes(8).ToArray();
        reader.Bytes(1);
        var capabilities = BinaryPrimitives.ReadUInt16LittleEndian(reader.Bytes(2));
        reader.Bytes(16); // character set, status, more capabilities, length of the salt, reserved
        salt = [.. salt, .. reader.Bytes(12)];
        reader.Bytes(1);
        return new Hello(version, salt, reader.Left > 0 ? reader.Text() : NativePassword, (capabilities & Ssl) != 0);
    }

    private static byte[] ClientHead(uint capabilities)
    {
        var head = new byte[32]; // capabilities, longest packet, character set, reserved
        BinaryPrimitives.WriteUInt32LittleEndian(head, capabilities);
        BinaryPrimitives.WriteInt32LittleEndian(head.AsSpan(4), Conversation.MostBytes);
        head[8] = 45; // utf8mb4
        return head;
    }

    private static bool IsEnd(byte[] packet) => packet[0] == EndOfData && packet.Length < 9;

    private static byte[] Text(string text) => [.. Encoding.UTF8.GetBytes(text), 0];

    private sealed record Hello(string Version, byte[] Salt, string Plugin, bool HasTls);

    /// <summary>Packets: three bytes of length, a number that counts on, and what they carry.</summary>
    private sealed class Packets(Conversation server)
    {
        private byte _next;

        /// <summary>Begins a command.</summary>
        public ValueTask AskAsync(byte[] command)
        {
            _next = 0;
            return SendAsync(command);
        }

        public ValueTask SendAsync(byte[] body) => server.SendAsync((byte[])[(byte)body.Length, (byte)(body.Length >> 8), (byte)(body.Length >> 16), _next++, .. body]);

        /// <summary>Never empty.</summary>
        /// <exception cref="RefusedException">It is an error.</exception>
        public async Task<byte[]> ReadAsync()
        {
            var head = (await server.ReadAsync(4)).ToArray();
            _next = (byte)(head[3] + 1);
            var body = (await server.ReadAsync(head[0] | head[1] << 8 | head[2] << 16)).ToArray();
            if (body.Length == 0)
                throw new CheckFailedException($"an empty packet");
            return body[0] == Error && body.Length > 2
                ? throw new RefusedException($"{body[1] | body[2] << 8}", Sentence.Verbatim(CheckOutcome.Readable(
                    // an SQLSTATE may stand before the words
                    Encoding.UTF8.GetString(body.AsSpan(body.Length > 9 && body[3] == '#' ? 9 : 3)))))
                : body;
        }
    }
}
