using System.Globalization;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;

namespace ClusterPortal.Agent.Host.Health.Checks.Protocols;

/// <summary>sip (RFC 3261, 11): OPTIONS, over the protocol of the virtual service; the answer must be a success and match.</summary>
internal static class SipCheck
{
    public static async Task<Sentence> RunAsync(Attempt attempt)
    {
        var answer = attempt.Target.Protocol == IpvsProtocol.Udp
            ? await Datagrams.AskAsync(attempt, local => Encoding.UTF8.GetBytes(Request(attempt, "UDP", local)), datagram => Final(Encoding.UTF8.GetString(datagram.Span)))
            : await OverTcpAsync(attempt);
        var status = answer.Split('\n')[0].Trim();
        if (!status.StartsWith("SIP/2.0 2", StringComparison.Ordinal))
            throw new CheckFailedException($"{CheckOutcome.Readable(status)}");
        attempt.Match(answer);
        return Sentence.Verbatim("sip " + status[8..]);
    }

    private static async Task<string> OverTcpAsync(Attempt attempt)
    {
        await using var server = await Conversation.OpenAsync(attempt);
        await server.SendAsync(Request(attempt, "TCP", server.Local));
        while (true)
        {
            var answer = new StringBuilder();
            string line;
            while ((line = await server.ReadLineAsync()).Length > 0)
                answer.Append(line).Append('\n');
            if (Final(answer.ToString()) is { } final)
                return final;
        }
    }

    /// <summary>Null: it is provisional, and the final answer is still to come (RFC 3261, 7.2).</summary>
    private static string? Final(string answer) => answer.StartsWith("SIP/2.0 1", StringComparison.Ordinal) ? null : answer;

    private static string Request(Attempt attempt, string transport, IPEndPoint local)
    {
        var user = attempt.Check.Login ?? "ldirectord@" + Environment.MachineName;
        var call = Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(8));
        return string.Create(CultureInfo.InvariantCulture, $"""
            OPTIONS sip:{user} SIP/2.0
            Via: SIP/2.0/{transport} {local};rport;branch=z9hG4bK{call}
            Max-Forwards: 70
            From: <sip:{user}>;tag={call}
            To: <sip:{user}>
            Call-ID: {call}@{local.Address}
            CSeq: 1 OPTIONS
            Contact: <sip:{user}>
            Accept: application/sdp
            Content-Length: 0


            """).ReplaceLineEndings("\r\n");
    }
}
