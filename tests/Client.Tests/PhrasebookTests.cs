using System.Globalization;
using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Tests;

/// <summary>English text that was stored or sent, as readers of Chinese see it.</summary>
public sealed class PhrasebookTests : IDisposable
{
    private readonly CultureInfo _before = CultureInfo.CurrentUICulture;

    public PhrasebookTests() => CultureInfo.CurrentUICulture = CultureInfo.GetCultureInfo("zh-Hans");

    public void Dispose() => CultureInfo.CurrentUICulture = _before;

    [Fact]
    public void A_message_is_told_by_its_key() => Assert.Equal("path 失去仲裁", Phrasebook.Tell(Sentence.Text($"{"path"} has lost quorum")));

    [Fact]
    public void Text_without_a_key_is_shown_as_it_is() => Assert.Null(Phrasebook.Find("lb2 has lost quorum"));

    [Fact]
    public void A_record_that_quotes_text_without_a_key_is_translated_around_it()
    {
        KeyedMessage quoted = new() { Key = KeyedMessage.LegacyKey, Args = [new() { Text = "no-ip-vs" }] };
        Assert.Equal("lb1：no-ip-vs", Phrasebook.Find(new KeyedMessage { Key = "frame.detail", Args = [new() { Text = "lb1" }, quoted] }));
    }

    [Fact]
    public void English_readers_read_it_as_it_is()
    {
        CultureInfo.CurrentUICulture = CultureInfo.GetCultureInfo("en");
        Assert.Null(Phrasebook.Find(Sentence.Text($"{"lb2"} has lost quorum")));
    }
}
