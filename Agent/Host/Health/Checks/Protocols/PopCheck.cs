using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Health.Checks.Protocols;

/// <summary>pop and pops (RFC 1939): greeting; USER and PASS with a login.</summary>
internal static class PopCheck
{
    public static async Task<Sentence> RunAsync(Attempt attempt, bool tls)
    {
        await using var server = await Conversation.OpenAsync(attempt, tls);
        attempt.Match(await ReplyAsync(server));
        if (attempt.Check.Login is { } login)
        {
            await AskAsync(server, "USER " + login);
            await AskAsync(server, "PASS " + attempt.Check.Password);
        }
        await AskAsync(server, "QUIT");
        return attempt.Check.Login is null ? (Sentence)$"greeting received" : $"signed in";
    }

    private static async Task AskAsync(Conversation server, string command)
    {
        await server.SendAsync(command + "\r\n");
        await ReplyAsync(server);
    }

    private static async Task<string> ReplyAsync(Conversation server)
    {
        var line = await server.ReadLineAsync();
        return line.StartsWith("+OK", StringComparison.Ordinal) ? line : throw new CheckFailedException($"{CheckOutcome.Readable(line)}");
    }
}
