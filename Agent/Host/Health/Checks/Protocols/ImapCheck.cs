using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Health.Checks.Protocols;

/// <summary>imap and imaps (RFC 9051): greeting; LOGIN with a login.</summary>
internal static class ImapCheck
{
    public static async Task<Sentence> RunAsync(Attempt attempt, bool tls)
    {
        await using var server = await Conversation.OpenAsync(attempt, tls);
        var greeting = await server.ReadLineAsync();
        if (!greeting.StartsWith("* OK", StringComparison.OrdinalIgnoreCase) && !greeting.StartsWith("* PREAUTH", StringComparison.OrdinalIgnoreCase))
            throw new CheckFailedException($"{CheckOutcome.Readable(greeting)}");
        attempt.Match(greeting);
        if (attempt.Check.Login is { } login)
            await AskAsync(server, "a1", $"LOGIN {Quoted(login)} {Quoted(attempt.Check.Password ?? "")}");
        await AskAsync(server, "a2", "LOGOUT");
        return attempt.Check.Login is null ? (Sentence)$"greeting received" : $"signed in";
    }

    private static async Task AskAsync(Conversation server, string tag, string command)
    {
        await server.SendAsync($"{tag} {command}\r\n");
        string line;
        do
            line = await server.ReadLineAsync();
        while (line.StartsWith("* ", StringComparison.Ordinal));
        if (!line.StartsWith(tag + " OK", StringComparison.OrdinalIgnoreCase))
            throw new CheckFailedException($"{CheckOutcome.Readable(line)}");
    }

    private static string Quoted(string text) => $"\"{text.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal)}\"";
}
