using System.Text;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Health.Checks.Protocols;

/// <summary>simpletcp: sends the request as it stands, <c>\n</c> made a line feed, and waits for an answer that the expression matches.</summary>
internal static class SimpleTcpCheck
{
    private const int LongestRest = 16 * 1024;

    public static async Task<Sentence> RunAsync(Attempt attempt)
    {
        var request = (attempt.Check.Request ?? "").Replace("\\r", "\r", StringComparison.Ordinal).Replace("\\n", "\n", StringComparison.Ordinal);
        if (attempt.Check.Transport is CheckTransport.Udp)
        {
            var answered = (Sentence)$"answered";
            return await Datagrams.AskAsync(attempt, _ => Encoding.UTF8.GetBytes(request), reply =>
                attempt.Matches(reply.Span) ? answered : null);
        }

        await using var server = await Conversation.OpenAsync(attempt);
        await server.SendAsync(request);
        if (attempt.Check.HalfClose is true)
            server.EndSending();
        while (await server.ReceiveAsync())
        {
            if (attempt.Matches(server.Unread) || MatchesLine(attempt, server.Unread))
                return $"answered";
            // As ldirectord: by line, so that a server that talks without end costs no more than its own time.
            server.SkipLines();
            if (server.Unread.Length > LongestRest)
                break;
        }
        throw new CheckFailedException($"no matching answer");
    }

    // ^ and $ must hold for each line, however the lines were spread over packets.
    private static bool MatchesLine(Attempt attempt, ReadOnlySpan<byte> text)
    {
        foreach (var line in text.Split((byte)'\n'))
        {
            if (!text[line].IsEmpty && attempt.Matches(text[line]))
                return true;
        }

        return false;
    }
}
