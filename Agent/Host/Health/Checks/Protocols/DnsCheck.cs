using System.Buffers.Binary;
using System.Net;
using System.Security.Cryptography;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Health.Checks.Protocols;

/// <summary>
/// dns: asks for the addresses of the requested name, or for the name of a requested address; one of them must match.
/// Without a request any answer will do. With a record type only the response code counts.
/// </summary>
internal static class DnsCheck
{
    public static async Task<Sentence> RunAsync(Attempt attempt)
    {
        if (attempt.Check.RecordType is { } type)
        {
            Succeeded(await AskAsync(attempt, attempt.Check.Request ?? "", (DnsType)CheckServices.RecordTypes[type]));
            return $"answered";
        }
        if (attempt.Check.Request is not { Length: > 0 } request)
        {
            await AskAsync(attempt, "", DnsType.Ns);
            return $"answered";
        }
        var reply = IPAddress.TryParse(request, out var address)
            ? await AskAsync(attempt, DnsMessage.ReverseName(address), DnsType.Ptr)
            : await AskAsync(attempt, request, DnsType.A);
        if (address is null && reply is { Code: 0, Records.Count: 0 })
            reply = await AskAsync(attempt, request, DnsType.Aaaa);
        Succeeded(reply);
        if (reply.Records.Count == 0)
            throw new CheckFailedException($"no such record");
        if (!reply.Records.Any(r => attempt.Matches(r)))
            throw Attempt.Mismatch();
        return Sentence.Verbatim(reply.Records.Count == 1 ? "1 record" : $"{reply.Records.Count} records");
    }

    private static void Succeeded(DnsReply reply)
    {
        if (reply.Code != 0)
            throw new CheckFailedException(reply.Code switch
            {
                2 => (Sentence)$"{"SERVFAIL"}",
                3 => $"{"NXDOMAIN"}",
                5 => $"{"REFUSED"}",
                var other => $"response code {other}",
            });
    }

    private static async Task<DnsReply> AskAsync(Attempt attempt, string name, DnsType type)
    {
        var id = (ushort)RandomNumberGenerator.GetInt32(ushort.MaxValue + 1);
        var question = DnsMessage.Question(id, name, type);
        if (attempt.Check.Transport is not CheckTransport.Tcp)
            return await Datagrams.AskAsync(attempt, _ => question, datagram => DnsMessage.Read(datagram.Span, id));
        // Over TCP each message follows its length (RFC 1035, 4.2.2).
        await using var server = await Conversation.OpenAsync(attempt);
        await server.SendAsync((byte[])[(byte)(question.Length >> 8), (byte)question.Length, .. question]);
        var length = BinaryPrimitives.ReadUInt16BigEndian((await server.ReadAsync(2)).Span);
        return DnsMessage.Read((await server.ReadAsync(length)).Span, id) ?? throw new CheckFailedException($"no matching answer");
    }
}
