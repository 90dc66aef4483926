using System.Globalization;
using System.Net;
using System.Net.Sockets;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Health.Checks.Protocols;

/// <summary>ftp (RFC 959): signs in, anonymously unless a login is given, and fetches the requested file over a passive connection (EPSV: RFC 2428).</summary>
internal static class FtpCheck
{
    public static async Task<Sentence> RunAsync(Attempt attempt)
    {
        var check = attempt.Check;
        await using var server = await Conversation.OpenAsync(attempt);
        await server.ReplyAsync(220);
        var user = await server.AskAsync("USER " + (check.Login ?? "anonymous"), 230, 331);
        if (user.Code == 331)
            await server.AskAsync("PASS " + (check.Password ?? "ldirectord@" + Environment.MachineName), 230, 202);
        if (check.Request is { Length: > 0 } file)
            await FetchAsync(attempt, server, file);
        await server.AskAsync("QUIT", 221);
        return check.Request is { Length: > 0 } ? (Sentence)$"file fetched" : $"signed in";
    }

    private static async Task FetchAsync(Attempt attempt, Conversation server, string file)
    {
        await server.AskAsync("TYPE I", 200);
        await using var data = await Conversation.OpenAsync(attempt, port: await PassivePortAsync(attempt, server));
        await server.AskAsync("RETR " + file, 125, 150);
        attempt.Match((await data.ReadToEndAsync()).Span);
        await data.DisposeAsync();
        await server.ReplyAsync(226, 250, 426); // 426: the file is longer than what a check reads
    }

    // The port alone is taken: the address is the server's, whatever it says (RFC 2577, 3).
    private static async Task<int> PassivePortAsync(Attempt attempt, Conversation server)
    {
        var ipv6 = attempt.Target.Server.AddressFamily == AddressFamily.InterNetworkV6;
        var reply = ipv6 ? await server.AskAsync("EPSV", 229) : await server.AskAsync("PASV", 227);
        // 229 Entering Extended Passive Mode (|||6446|), 227 Entering Passive Mode (192,0,2,1,25,46)
        var numbers = reply.Text[3..].Split(['(', ')', ',', '|'], StringSplitOptions.RemoveEmptyEntries).SelectMany(Number).ToList();
        var port = (ipv6, numbers) switch
        {
            (true, [var only]) => only,
            (false, [_, _, _, _, var high, var low]) when high < 256 && low < 256 => high * 256 + low,
            _ => 0,
        };
        return port is > 0 and <= IPEndPoint.MaxPort ? port : throw new CheckFailedException($"{CheckOutcome.Readable(reply.Text)}");
    }

    private static IEnumerable<int> Number(string text) => int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? [number] : [];
}
