using ClusterPortal.Agent.Host.Health.Checks.Protocols;
using FsCheck;
using FsCheck.Fluent;

namespace ClusterPortal.Checks.Tests;

/// <summary>What is decoded without a conversation: garbage in, a clear failure out.</summary>
public sealed class DecoderTests
{
    [Fact]
    public void A_dns_reply_is_read_or_refused() => Prop.ForAll<byte[]>(garbage =>
    {
        // A reply to question 7 with one question and three answers, as far as the garbage has them.
        byte[] message = [0, 7, 0x81, 0x80, 0, 1, 0, 3, 0, 0, 0, 0, 0, 0, 1, 0, 1, 0xC0, 12, .. garbage];
        try
        {
            Assert.InRange(DnsMessage.Read(message, 7)?.Records.Count ?? 0, 0, 3);
        }
        catch (CheckFailedException e)
        {
            Assert.NotEmpty(e.Message);
        }
        Assert.Null(DnsMessage.Read(message, 8));
    }).QuickCheckThrowOnFailure();

    [Fact]
    public void A_name_that_points_at_itself_ends()
    {
        byte[] message = [0, 7, 0x81, 0x80, 0, 1, 0, 0, 0, 0, 0, 0, 0xC0, 12, 0, 1, 0, 1];
        Assert.Contains("compression loop", Assert.Throws<CheckFailedException>(() => DnsMessage.Read(message, 7)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Only_who_knows_the_secret_answers_for_a_radius_server() => Prop.ForAll<byte[]>(garbage =>
        !RadiusCheck.IsAnswer(garbage, RadiusCheck.Request("probe", "geheim", [1]), [1])).QuickCheckThrowOnFailure();

    [Fact]
    public void What_strangers_say_is_shown_on_one_line() => Prop.ForAll<string>(text =>
    {
        var readable = CheckOutcome.Readable(text);
        return readable.Length <= 200 && !readable.Any(char.IsControl);
    }).QuickCheckThrowOnFailure();
}
