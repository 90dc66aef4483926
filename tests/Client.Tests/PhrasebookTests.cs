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

    [Theory]
    [InlineData("lb2 has lost quorum", "lb2 失去仲裁")]
    [InlineData("Taken back: lb2 no longer hears lb1, web1.", "已回滚：lb2 收不到 lb1, web1 的心跳。")]
    [InlineData("web1 does not report. lb1 has lost quorum", "web1 does not report. lb1 has lost quorum")]
    [InlineData("lb1: 192.0.2.21:80 takes no new connections at the moment.", "lb1：192.0.2.21:80 目前不接收新连接。")]
    [InlineData("192.0.2.21:80 is up after 0.4 ms: connected", "192.0.2.21:80 正常，用时 0.4 毫秒：已连接")]
    [InlineData("3 (not running)", "3（未运行）")]
    [InlineData("more weight for web1", "more weight for web1")]
    [InlineData("revision 12, 3 changes: more weight for web1", "版本 12，3 处更改：more weight for web1")]
    public void Text_is_told_by_the_template_it_was_made_from(string english, string chinese) => Assert.Equal(chinese, Phrasebook.Tell(english));

    [Fact]
    public void A_node_may_be_called_like_a_word() => Assert.Equal("path 失去仲裁", Phrasebook.Tell("path has lost quorum"));

    [Fact]
    public void English_readers_read_it_as_it_is()
    {
        CultureInfo.CurrentUICulture = CultureInfo.GetCultureInfo("en");
        Assert.Null(Phrasebook.Find("lb2 has lost quorum"));
    }

    /// <summary>Of two templates that fit a text the wrong one might be taken: every one is tried with names in its gaps.</summary>
    [Fact]
    public void Every_released_wording_finds_its_own_translation()
    {
        var chinese = MessageCatalog.Read(typeof(Messages), CultureInfo.CurrentUICulture);
        string[] names = ["n0", "n1", "n2", "n3", "n4", "n5"];
        var lost = MessageCatalog.Read(typeof(ReleasedMessages), CultureInfo.InvariantCulture)
            .Where(m => !IsFragment(m.Value))
            .Where(m => Phrasebook.Find(Sentence.Fill(m.Value, names)) != Sentence.Fill(chinese[m.Key], names)).Select(m => m.Key);
        Assert.Empty(lost);

        // Such as "on {0}", which would fit anything.
        static bool IsFragment(string wording) => wording.Contains("{0}", StringComparison.Ordinal) && wording.Count(char.IsLetter) < 5;
    }
}
