using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Health.Checks.Protocols;

/// <summary>nntp (RFC 3977): greeting; AUTHINFO (RFC 4643) with a login; the group that is requested must exist.</summary>
internal static class NntpCheck
{
    public static async Task<Sentence> RunAsync(Attempt attempt)
    {
        var check = attempt.Check;
        await using var server = await Conversation.OpenAsync(attempt);
        var reply = await server.ReplyAsync(200, 201);
        if (check.Login is { } login && (await server.AskAsync("AUTHINFO USER " + login, 281, 381)).Code == 381)
            await server.AskAsync("AUTHINFO PASS " + check.Password, 281);
        if (check.Request is { Length: > 0 } group)
            reply = await server.AskAsync("GROUP " + group, 211);
        attempt.Match(reply.Text);
        await server.AskAsync("QUIT", 205);
        return check.Request is { Length: > 0 } ? (Sentence)$"group found" : $"greeting received";
    }
}
