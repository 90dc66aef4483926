using System.Buffers;
using System.Text;
using System.Text.RegularExpressions;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Health.Checks.Protocols;

/// <summary>One attempt at one server: what is asked of it, until when, and what it let be known on the way.</summary>
internal sealed class Attempt(CheckTarget target, TimeProvider time, CancellationToken deadline)
{
    public CheckTarget Target => target;

    public HealthCheck Check => target.Check;

    public TimeProvider Time => time;

    public CancellationToken Deadline => deadline;

    /// <value>What the server said last, for people.</value>
    public string Heard { get; set; } = "";

    /// <value>Null: it showed no certificate.</value>
    public CertificateLife? Certificate { get; set; }

    /// <value>The weight that a command asked for; null: the declared one.</value>
    public int? Weight { get; set; }

    public bool IsConnected { get; set; }

    public int? HttpStatus { get; set; }

    /// <summary>Compares an answer with the declared expression, if there is one.</summary>
    /// <exception cref="CheckFailedException">It does not match.</exception>
    public void Match(ReadOnlySpan<char> answer)
    {
        if (!Matches(answer))
            throw Mismatch();
    }

    /// <summary>The same for bytes, taken as UTF-8.</summary>
    public void Match(ReadOnlySpan<byte> answer)
    {
        if (!Matches(answer))
            throw Mismatch();
    }

    public bool Matches(ReadOnlySpan<char> answer)
    {
        Heard = CheckOutcome.Readable(answer);
        try
        {
            return target.Receive?.IsMatch(answer) ?? true;
        }
        catch (RegexMatchTimeoutException)
        {
            throw new CheckFailedException($"the expression took longer than a second");
        }
    }

    public bool Matches(ReadOnlySpan<byte> answer)
    {
        var text = ArrayPool<char>.Shared.Rent(Encoding.UTF8.GetMaxCharCount(answer.Length));
        try
        {
            return Matches(text.AsSpan(0, Encoding.UTF8.GetChars(answer, text)));
        }
        finally
        {
            ArrayPool<char>.Shared.Return(text);
        }
    }

    public static CheckFailedException Mismatch() => new($"the answer does not match");
}
