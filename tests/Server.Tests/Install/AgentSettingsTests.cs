using System.Text;
using ClusterPortal.Agent.Host.Daemon.Settings;

namespace ClusterPortal.Server.Tests.Install;

public sealed class AgentSettingsTests : IDisposable
{
    private readonly string _file = Path.GetTempFileName();

    [Theory]
    [InlineData("utf-8", "\r\n")]
    [InlineData("utf-16", "\r\n")]
    [InlineData("us-ascii", "\n")]
    public void A_file_from_any_editor_reads_the_same(string encoding, string newline)
    {
        string[] lines =
            ["portal=https://p:1", "", " # comment", "watchdog = \"/dev/watchdog1\" # why", "watchdog-seconds = 30", "proxy ="];
        File.WriteAllText(_file, string.Join(newline, lines), Encoding.GetEncoding(encoding));
        var settings = AgentSettings.Read(_file);
        Assert.Empty(settings.Problems);
        Assert.Equal(("https://p:1", "/dev/watchdog1", 30), (settings.Portal, settings.Watchdog, settings.WatchdogSeconds));
        Assert.Equal(30, settings.With("/dev/other", watchdogSeconds: null).WatchdogSeconds);
        Assert.Equal("/dev/other", settings.Watchdog);
    }

    [Fact]
    public void Only_comments_may_be_in_another_encoding()
    {
        string[] lines = ["# café", "watchdog = /dev/watchdog1 # café", "proxy = http://ada:hunter2é@proxy", "portal = # café"];
        File.WriteAllLines(_file, lines, Encoding.Latin1);
        var settings = AgentSettings.Read(_file);
        var problem = Assert.Single(settings.Problems).ToString();
        Assert.Matches("line 3 is ignored: This line is not UTF-8.*iconv", problem);
        Assert.DoesNotContain("hunter2", problem);
        Assert.Equal("/dev/watchdog1", settings.Watchdog);
        Assert.Null(settings.Proxy);
    }

    [Theory]
    [InlineData("wachdog = /dev/hunter2", "one of the keys")]
    [InlineData("hunter2", "one of the keys")]
    [InlineData("portal = hunter2.example", "such as https://")]
    [InlineData("proxy = socks5://ada:hunter2@proxy", "such as http://")]
    [InlineData("ca-file = hunter2.pem", "such as /etc/")]
    [InlineData("metrics = hunter2.example:9469", "such as 192.0.2.11:9469")]
    [InlineData("metrics = 9469", "such as 192.0.2.11:9469")]
    [InlineData("metrics = 192.0.2.11", "such as 192.0.2.11:9469")]
    [InlineData("probe-vips = hunter2", "such as no")]
    [InlineData("watchdog-seconds = 1", "from 2 to 3600")]
    public void A_bad_line_is_named_with_its_remedy_and_the_others_apply(string line, string remedy)
    {
        File.WriteAllLines(_file, ["# first", line, "watchdog = /dev/watchdog"]);
        var settings = AgentSettings.Read(_file);
        var problem = Assert.Single(settings.Problems).ToString();
        Assert.StartsWith($"{_file}, line 2 is ignored: ", problem);
        Assert.Contains(remedy, problem);
        Assert.DoesNotContain("hunter2", problem);
        Assert.Equal(("/dev/watchdog", 10), (settings.Watchdog, settings.WatchdogSeconds));
    }

    public void Dispose() => File.Delete(_file);
}
