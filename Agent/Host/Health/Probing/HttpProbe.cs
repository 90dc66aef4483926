using System.Text;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Linux.Connect;

namespace ClusterPortal.Agent.Host.Health.Probing;

/// <summary>One GET of the probe. Unlike a health check, it keeps the start of the answer, which names the server.</summary>
public sealed class HttpProbe(byte[] request, Instant sentAt) : IExchange
{
    private const int LongestAnswer = 4096;

    private string _answer = "";

    public ReadOnlySpan<byte> Request => request;

    public Instant SentAt => sentAt;

    public bool HasConnected { get; set; }

    /// <value>Who has answered with a success; null: nobody has.</value>
    public string? Server => _answer.StartsWith("HTTP/1.", StringComparison.Ordinal) && _answer.Length > 8
        && _answer.AsSpan(8).TrimStart() is ['2', ..] ? AnsweredBy(_answer) : null;

    public bool Receive(ReadOnlySpan<byte> bytes)
    {
        _answer += Encoding.Latin1.GetString(bytes[..Math.Min(bytes.Length, LongestAnswer - _answer.Length)]);
        return _answer.Length == LongestAnswer;
    }

    /// <summary>The header X-Node, else the page's title, else the body's first word; only what could be a host's name.</summary>
    public static string AnsweredBy(string answer)
    {
        const string header = "\r\nX-Node:";
        var end = answer.IndexOf("\r\n\r\n", StringComparison.Ordinal);
        if (end < 0)
            return "";
        var at = answer.IndexOf(header, 0, end, StringComparison.OrdinalIgnoreCase);
        if (at >= 0)
            return answer.AsSpan(at + header.Length).TrimStart().ToString().Split('\r')[0].Trim();
        var body = answer[(end + 4)..];
        var title = body.IndexOf("<title>", StringComparison.OrdinalIgnoreCase);
        if (title >= 0)
            body = body[(title + "<title>".Length)..].Split('<')[0];
        var words = body.Split((char[]?)null, 2, StringSplitOptions.RemoveEmptyEntries);
        return words.Length > 0 && words[0].Length <= 64 && words[0].All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '.') ? words[0] : "";
    }
}
