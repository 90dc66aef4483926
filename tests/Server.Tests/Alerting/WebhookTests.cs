using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using ClusterPortal.Server.Alerts;
using ClusterPortal.Shared.Alerting;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Time.Testing;

namespace ClusterPortal.Server.Tests.Alerting;

[Collection(WaitingPortalCollection.Name)]
public sealed class WebhookTests(PortalFixture portal)
{
    private const string DingTalk = "/robot/send?access_token=the-secret-token";
    private const string WeCom = "/cgi-bin/webhook/send?key=the-secret-token";
    private const string Feishu = "/open-apis/bot/v2/hook/the-secret-token";
    private const string Slack = "/services/T0/B0/the-secret-token";

    [Theory]
    [InlineData(Slack, "ok", """{"text":"ClusterPortal: web\n&lt;a&gt; &amp; b"}""")]
    [InlineData("/relay#format=slack", "ok", """{"text":"ClusterPortal: web\n&lt;a&gt; &amp; b"}""")]
    [InlineData(DingTalk, """{"errcode":0,"errmsg":"ok"}""", """{"msgtype":"text","text":{"content":"ClusterPortal: web\n‹a> & b"}}""")]
    [InlineData(WeCom, """{"errcode":0,"errmsg":"ok"}""", """{"msgtype":"text","text":{"content":"ClusterPortal: web\n‹a> & b"}}""")]
    [InlineData(Feishu, """{"code":0,"msg":"success"}""", """{"msg_type":"text","content":{"text":"ClusterPortal: web\n‹a> & b"}}""")]
    [InlineData("/own", """{"code":200}""",
        """{"cluster":"web","at":"2026-12-18T10:00:00+00:00","lines":["<a> & b"],"text":"web\n<a> & b","alerts":[]}""")]
    public async Task Each_service_gets_its_format(string path, string answer, string body)
    {
        var sent = (await SendAsync(path, (200, answer), "<a> & b")).Body;
        Assert.True(JsonNode.DeepEquals(JsonNode.Parse(body), sent), sent.ToJsonString());
    }

    [Theory]
    [InlineData(DingTalk, 200, """{"errcode":310000,"errmsg":"keywords not in content"}""", "HTTP 200, code 310000: keywords not in content")]
    [InlineData(WeCom, 200, """{"errcode":1,"errmsg":"no key the-secret-token"}""", "HTTP 200, code 1: no key ***")]
    [InlineData(Feishu, 200, """{"code":19024,"msg":"Key Words Not Found"}""", "HTTP 200, code 19024: Key Words Not Found")]
    [InlineData(Feishu, 200, "<html>a proxy's page</html>", "HTTP 200 without the result code of feishu")]
    [InlineData(Slack, 400, "invalid_payload", "HTTP 400: invalid_payload")]
    [InlineData("/own#format=fax", 200, "", "#format must be json, alertmanager, slack, dingtalk, wecom or feishu")]
    public async Task A_refusal_is_read_from_the_body(string path, int status, string answer, string reason)
    {
        var refusal = await Assert.ThrowsAsync<AlertException>(() => SendAsync(path, (status, answer), "a line"));
        Assert.Equal((reason, true), (refusal.Message, refusal.Refused));
    }

    [Theory]
    [InlineData(DingTalk, """{"errcode":130101}""")]
    [InlineData(WeCom, """{"errcode":45009}""")]
    [InlineData(Feishu, """{"code":11232}""")]
    public async Task A_rate_limit_is_no_reason_to_give_up(string path, string answer) =>
        Assert.False((await Assert.ThrowsAsync<AlertException>(() => SendAsync(path, (200, answer), "a line"))).Refused);

    [Fact]
    public async Task Many_clusters_stay_below_one_robots_rate_limit()
    {
        await using var receiver = await Receiver.StartAsync();
        receiver.Answer = (200, """{"errcode":0}""");
        var clock = new FakeTimeProvider(Pictures.Now);
        using var sender = new WebhookSender(clock);
        for (var cluster = 0; cluster < 25; cluster++)
            Assert.False(await Record.ExceptionAsync(() => ToAsync(DingTalk, $"c{cluster}")) is AlertException { Refused: true });
        Assert.InRange(receiver.Requests.Count, 10, 19);

        await ToAsync(WeCom, "another-robot");
        clock.Advance(TimeSpan.FromMinutes(1));
        await ToAsync(DingTalk, "later");

        Task ToAsync(string path, string cluster) =>
            sender.SendAsync(receiver.Url + path, new Alert(cluster, Pictures.Now, ["a line"]), CancellationToken.None);
    }

    [Fact]
    public async Task A_message_that_is_withdrawn_after_connecting_does_not_arrive()
    {
        await using var receiver = await Receiver.StartAsync();
        using var sender = new WebhookSender(TimeProvider.System);
        var alert = new Alert("web", Pictures.Now, ["a line"]);

        await Assert.ThrowsAsync<AlertException>(() =>
            sender.SendAsync(receiver.Url, alert, _ => throw new AlertException("outdated"), CancellationToken.None));
        await sender.SendAsync(receiver.Url, alert, _ => Task.CompletedTask, CancellationToken.None);

        Assert.Single(receiver.Requests);
    }

    /// <summary>The expected signatures were computed with Python's hmac module.</summary>
    [Fact]
    public async Task Robots_with_a_secret_get_a_signature()
    {
        var (target, _) = await SendAsync(DingTalk + "#secret=SEC+1", (200, """{"errcode":0}"""), "a line");
        var (_, body) = await SendAsync(Feishu + "#secret=SEC+1", (200, """{"StatusCode":0}"""), "a line");

        Assert.Equal(DingTalk + "&timestamp=1797588000000&sign=Kgf%2FiNewWYpNC7liqRbZsFJBVAyZsCrP8ZQgb7sI6Fs%3D", target);
        Assert.Equal(("1797588000", "BsjvERYEydsOpzXuQpOGhMPcnIe2Hm/56rNh79oUnng="), ((string?)body["timestamp"], (string?)body["sign"]));
    }

    [Fact]
    public async Task A_long_message_is_cut_to_the_bytes_that_WeCom_takes()
    {
        var (_, body) = await SendAsync(WeCom, (200, """{"errcode":0}"""), new string('网', 5_000));
        Assert.InRange(Encoding.UTF8.GetByteCount((string)body["text"]!["content"]!), 2_040, 2_048);
    }

    [Fact]
    public async Task A_url_is_never_shown_and_survives_reading_and_saving()
    {
        string[] urls = ["http://me:hush@127.0.0.1:9/hush-1?key=hush#secret=hush", "http://127.0.0.1:9/hush-2"];
        var cluster = Samples.Name();
        await portal.CreateAsync(Samples.Topology(cluster));
        (await portal.ChangeAsync(cluster, t => t with { Alerts = new() { Webhooks = urls } })).EnsureSuccessStatusCode();
        await portal.DescribeAsync(cluster, "read and saved");
        await portal.UntilAsync(cluster, s => s.Cluster.Revision == 3);

        Assert.Equal(urls, portal.Live.Find(cluster)!.Head.Topology.Alerts.Webhooks);
        using var admin = portal.Admin();
        foreach (var path in (string[])["topology", "status", "revisions/2", "revisions/2/diff", "export/yaml"])
        {
            var text = await admin.GetStringAsync($"/api/v1/clusters/{cluster}/{path}");
            Assert.Contains("http://127.0.0.1:9/***", text, StringComparison.Ordinal);
            Assert.DoesNotContain("hush", text, StringComparison.Ordinal);
        }

        Assert.DoesNotContain(TopologyDiff.Compute(before: null, portal.Live.Find(cluster)!.Head.Topology),
            change => change.ToString().Contains("hush", StringComparison.Ordinal));
        using var ambiguous = await portal.ChangeAsync(cluster, t => t with { Alerts = new() { Webhooks = [t.Alerts.Webhooks[1]] } });
        Assert.Equal(HttpStatusCode.BadRequest, ambiguous.StatusCode);
    }

    private static async Task<(string Target, JsonObject Body)> SendAsync(string path, (int, string) answer, string line)
    {
        await using var receiver = await Receiver.StartAsync();
        receiver.Answer = answer;
        using var sender = new WebhookSender(new FakeTimeProvider(Pictures.Now));
        await sender.SendAsync(receiver.Url + path, new Alert("web", Pictures.Now, [line]), CancellationToken.None);
        var (target, body, _) = Assert.Single(receiver.Requests);
        return (target, body);
    }
}
