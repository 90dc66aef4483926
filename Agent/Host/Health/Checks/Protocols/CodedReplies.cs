using System.Globalization;
using System.Text;

namespace ClusterPortal.Agent.Host.Health.Checks.Protocols;

/// <summary>Replies that begin with three digits: FTP (RFC 959, 4.2), SMTP (RFC 5321, 4.2) and NNTP (RFC 3977, 3.2).</summary>
internal static class CodedReplies
{
    /// <summary>Sends a command and reads its reply.</summary>
    public static async Task<CodedReply> AskAsync(this Conversation server, string command, params int[] wanted)
    {
        await server.SendAsync(command + "\r\n");
        return await server.ReplyAsync(wanted);
    }

    /// <exception cref="CheckFailedException">It is none of the codes that are wanted.</exception>
    public static async Task<CodedReply> ReplyAsync(this Conversation server, params int[] wanted)
    {
        var text = new StringBuilder();
        while (true)
        {
            var line = await server.ReadLineAsync();
            text.Append(line).Append('\n');
            if (text.Length > Conversation.MostBytes / 16)
                throw new CheckFailedException($"the reply is too long");
            if (line.Length < 3 || !int.TryParse(line.AsSpan(0, 3), NumberStyles.None, CultureInfo.InvariantCulture, out var code))
            {
                // Within a reply of several lines, some servers write lines without the code.
                if (text.Length > line.Length + 1)
                    continue;
                throw new CheckFailedException($"unexpected: {CheckOutcome.Readable(line)}");
            }
            if (line.Length > 3 && line[3] == '-')
                continue;
            return wanted.Contains(code) ? new CodedReply(code, text.ToString()) : throw new CheckFailedException($"{CheckOutcome.Readable(line)}");
        }
    }
}

/// <param name="Text">All its lines, with the code.</param>
internal readonly record struct CodedReply(int Code, string Text);
