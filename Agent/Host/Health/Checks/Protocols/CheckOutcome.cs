using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Health.Checks.Protocols;

/// <summary>What one attempt found.</summary>
/// <param name="Detail">e.g. <c>http 200</c>, <c>connection refused</c>; at most 200 characters.</param>
/// <param name="Said">What the server said last, made readable.</param>
/// <param name="Certificate">Null: it showed none.</param>
/// <param name="Counts">False: this node had nothing left to ask with, which says nothing about the server.</param>
public readonly record struct CheckOutcome(
    bool Ok, Sentence Detail, TimeSpan Took, string Said = "", CertificateLife? Certificate = null, bool Counts = true)
{
    private const int Longest = 200;

    /// <value>A failure that takes the server out whatever the failure count is.</value>
    public bool Decisive { get; init; }

    /// <value>The weight that a command asked for; null: the declared one.</value>
    public int? Weight { get; init; }

    /// <value>How far a failed attempt got.</value>
    public TestFailure Failure { get; init; }

    /// <value>An ICMP error ended the attempt, as from a firewall that rejects packets instead of dropping them.</value>
    public bool IsRejected { get; init; }

    /// <value>The check's program is missing or not executable. Unlike other reasons not to count, that does not pass by itself.</value>
    public bool LacksProgram { get; init; }

    public int? HttpStatus { get; init; }

    /// <value>Said of thousands of servers, and made once.</value>
    public static readonly Sentence Connected = $"connected";

    public static Sentence TooLate(int timeoutMs) => $"no answer within {timeoutMs} ms";

    /// <summary>Text of a stranger as people may see it: its beginning, on one line, without control characters.</summary>
    public static string Readable(ReadOnlySpan<char> text)
    {
        // The mark lets the portal's redactor find the start of a secret that the cut has split.
        text = text.Length > Longest && !text[Longest..].IsWhiteSpace()
            ? string.Concat(text[..(Longest - 1)].Trim(), "…")
            : text[..Math.Min(text.Length, Longest)].Trim();
        return string.Create(text.Length, text, static (readable, source) =>
        {
            for (var i = 0; i < source.Length; i++)
                readable[i] = char.IsControl(source[i]) || char.IsSurrogate(source[i]) ? ' ' : source[i];
        });
    }
}
