using System.Formats.Asn1;
using System.Text;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Health.Checks.Protocols;

/// <summary>
/// ldap and ldaps (RFC 4511): binds, anonymously unless a login is given, and reads the requested entry (without a request the server's own, RFC 4512, 5.1);
/// its distinguished name must match.
/// </summary>
internal static class LdapCheck
{
    private static readonly Asn1Tag BindRequest = new(TagClass.Application, 0);
    private static readonly Asn1Tag BindResponse = new(TagClass.Application, 1);
    private static readonly Asn1Tag SearchRequest = new(TagClass.Application, 3);
    private static readonly Asn1Tag SearchResultEntry = new(TagClass.Application, 4);
    private static readonly Asn1Tag SearchResultDone = new(TagClass.Application, 5);
    private static readonly Asn1Tag SimplePassword = new(TagClass.ContextSpecific, 0);
    private static readonly Asn1Tag Present = new(TagClass.ContextSpecific, 7);

    public static async Task<Sentence> RunAsync(Attempt attempt, bool tls)
    {
        await using var server = await Conversation.OpenAsync(attempt, tls);
        await server.SendAsync(Message(1, BindRequest, bind =>
        {
            bind.WriteInteger(3);
            bind.WriteOctetString(Encoding.UTF8.GetBytes(attempt.Check.Login ?? ""));
            bind.WriteOctetString(Encoding.UTF8.GetBytes(attempt.Check.Password ?? ""), SimplePassword);
        }));
        Expect(await AnswerAsync(server, 1), BindResponse);

        await server.SendAsync(Message(2, SearchRequest, search => BaseObject(search, attempt.Check.Request ?? "")));
        string? found = null;
        AsnReader answer;
        while ((answer = await AnswerAsync(server, 2)).PeekTag().HasSameClassAndValue(SearchResultEntry))
            found ??= Encoding.UTF8.GetString(answer.ReadSequence(SearchResultEntry).ReadOctetString());
        Expect(answer, SearchResultDone);
        attempt.Match(found ?? throw new CheckFailedException($"no such entry"));
        return $"entry found";
    }

    /// <summary>The entry itself and nothing below it, whatever its class, without its attributes.</summary>
    private static void BaseObject(AsnWriter search, string name)
    {
        search.WriteOctetString(Encoding.UTF8.GetBytes(name));
        search.WriteEnumeratedValue(SearchScope.BaseObject);
        search.WriteEnumeratedValue(DerefAliases.Never);
        search.WriteInteger(1); // entries at most
        search.WriteInteger(0); // seconds at most: the check has its own limit
        search.WriteBoolean(true);
        search.WriteOctetString("objectClass"u8, Present);
        using (search.PushSequence())
            search.WriteOctetString("1.1"u8); // no attributes (4.5.1.8)
    }

    private static byte[] Message(int id, Asn1Tag operation, Action<AsnWriter> write)
    {
        var writer = new AsnWriter(AsnEncodingRules.BER);
        using (writer.PushSequence())
        {
            writer.WriteInteger(id);
            using (writer.PushSequence(operation))
                write(writer);
        }
        return writer.Encode();
    }

    /// <summary>The operation within the next message.</summary>
    private static async Task<AsnReader> AnswerAsync(Conversation server, int id)
    {
        var start = (await server.ReadAsync(2)).ToArray();
        int length = start[1];
        if (start[0] != 0x30 || length > 0x84)
            throw new CheckFailedException($"not an LDAP response");
        if (length > 0x80)
            length = (await server.ReadAsync(length - 0x80)).ToArray().Aggregate(0, (sum, next) => sum << 8 | next);
        var message = new AsnReader((await server.ReadAsync(length)).ToArray(), AsnEncodingRules.BER);
        return message.ReadInteger() == id ? message : throw new CheckFailedException($"the response is for a different request");
    }

    private static void Expect(AsnReader answer, Asn1Tag operation)
    {
        var result = answer.ReadSequence(operation);
        var code = result.ReadEnumeratedValue<ResultCode>();
        result.ReadOctetString();
        if (code == ResultCode.Success)
            return;
        var said = Encoding.UTF8.GetString(result.ReadOctetString());
        throw new CheckFailedException(said.Length > 0 ? (Sentence)$"ldap result {(int)code}: {said}" : $"ldap result {(int)code}");
    }

    private enum SearchScope
    {
        BaseObject,
    }

    private enum DerefAliases
    {
        Never,
    }

    private enum ResultCode
    {
        Success,
    }
}
