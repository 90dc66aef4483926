using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Web;

namespace ClusterPortal.Shared.Alerting;

/// <summary>
/// What one webhook wants to be sent, and how it says no. The URL tells the service; its fragment, which is never sent, may set
/// <c>format</c> and the signing <c>secret</c>. Both thus need no topology field.
/// </summary>
public sealed class Webhook
{
    private const string Json = "json";
    private const string Slack = "slack";
    private const string DingTalk = "dingtalk";
    private const string WeCom = "wecom";
    private const string Feishu = "feishu";
    private const string Alertmanager = "alertmanager";

    private readonly Uri _url;
    private readonly string _format;
    private readonly string? _secret;

    public Webhook(string url)
    {
        _url = new Uri(url);
        var options = HttpUtility.ParseQueryString(_url.Fragment.TrimStart('#').Replace("+", "%2B", StringComparison.Ordinal));
        (_format, _secret) = (options["format"] ?? FormatOf(_url), options["secret"]);
    }

    /// <value>The fragment names an unknown format, or a secret that the format does not use; null if it is right.</value>
    public string? Mistake => _format is not (Json or Alertmanager or Slack or DingTalk or WeCom or Feishu)
        ? "#format must be json, alertmanager, slack, dingtalk, wecom or feishu"
        : _secret is not null && _format is not (DingTalk or Feishu) ? "#secret is only for dingtalk and feishu" : null;

    public bool IsChat => _format is not (Json or Alertmanager);

    public bool NeedsRepeats => _format == Alertmanager;

    /// <value>Identifies a chat robot, and holds its token; null for the formats that have no rate limit.</value>
    public string? Robot => IsChat ? _url.GetLeftPart(UriPartial.Query) : null;

    /// <summary>DingTalk's signature: HMAC-SHA-256 of the milliseconds and the secret, keyed with the secret.</summary>
    public Uri Url(DateTimeOffset now)
    {
        var url = new UriBuilder(_url) { Fragment = "" };
        if (_format == DingTalk && _secret is not null)
        {
            var timestamp = now.ToUnixTimeMilliseconds().ToString(CultureInfo.InvariantCulture);
            var sign = Uri.EscapeDataString(Sign(_secret, $"{timestamp}\n{_secret}"));
            url.Query = $"{url.Query}&timestamp={timestamp}&sign={sign}".TrimStart('?', '&');
        }

        return url.Uri;
    }

    public JsonNode Body(Alert alert, DateTimeOffset now)
    {
        var lines = alert.Text();
        var text = $"ClusterPortal: {alert.Cluster}\n{lines}"; // a fixed word for robots that require a keyword
        return _format switch
        {
            Alertmanager => AlertmanagerBody.Of(alert),
            Slack => new JsonObject { ["text"] = ForSlack(text) },
            DingTalk => TextMessage(Shortened(WithoutMentions(text), 16_000)),
            WeCom => TextMessage(Shortened(WithoutMentions(text), 2_048)),
            Feishu => FeishuMessage(Shortened(WithoutMentions(text), 6_000), now), // the body may have 20 kB, and JSON escapes triple it
            _ => new JsonObject
            {
                ["cluster"] = alert.Cluster,
                ["at"] = alert.At,
                ["lines"] = new JsonArray([.. alert.Lines.Select(l => JsonValue.Create(l))]),
                ["text"] = $"{alert.Cluster}\n{lines}",
                ["alerts"] = new JsonArray([.. alert.Notices.Select(AsJson)]),
            },
        };
    }

    /// <summary>Why the service did not take the message; null if it did. Three of them answer 200 and refuse in the body.</summary>
    public string? Refusal(int status, string body)
    {
        var answer = Parse(body);
        var code = CodeOf(answer);
        var http = string.Create(CultureInfo.InvariantCulture, $"HTTP {status}");
        if (code is not (null or "0"))
            return WithoutSecrets($"{http}, code {code}: {answer!["errmsg"] ?? answer["msg"] ?? answer["StatusMessage"]}");
        if (status is < 200 or > 299)
            return _format == Slack && body.Length is > 0 and < 64 ? WithoutSecrets($"{http}: {body}") : http;
        return code is null && _format is DingTalk or WeCom or Feishu ? $"{http} without the result code of {_format}" : null;
    }

    /// <summary>These services report their rate limit in the body, with HTTP 200.</summary>
    public bool IsRateLimit(string body) =>
        (_format, CodeOf(Parse(body))) is (DingTalk, "130101") or (WeCom, "45009") or (Feishu, "11232");

    private string? CodeOf(JsonObject? answer) =>
        (_format == Feishu ? answer?["code"] ?? answer?["StatusCode"] : answer?["errcode"])?.ToString();

    private static string FormatOf(Uri url) => url.AbsolutePath.TrimEnd('/') switch
    {
        "/robot/send" => DingTalk,
        "/cgi-bin/webhook/send" => WeCom,
        var path when path.StartsWith("/open-apis/bot/v2/hook/", StringComparison.Ordinal) => Feishu,
        var path when path.StartsWith("/services/T", StringComparison.Ordinal) && path.Split('/').Length == 5 => Slack,
        var path when path.EndsWith("/api/v2/alerts", StringComparison.Ordinal) => Alertmanager,
        _ => Json,
    };

    private static JsonNode? AsJson(Notice notice) => JsonSerializer.SerializeToNode(notice.ForWebhook(), WebhookJson.Default.Notice);

    private static JsonObject TextMessage(string text) => new() { ["msgtype"] = "text", ["text"] = new JsonObject { ["content"] = text } };

    private static string ForSlack(string text) => text.Replace("&", "&amp;", StringComparison.Ordinal)
        .Replace("<", "&lt;", StringComparison.Ordinal).Replace(">", "&gt;", StringComparison.Ordinal);

    /// <summary>A failing program's output must not mention a whole group.</summary>
    private static string WithoutMentions(string text) => text.Replace('<', '‹');

    private static string Shortened(string text, int mostBytes)
    {
        const string More = "\n… see the Events page for more";
        if (Encoding.UTF8.GetByteCount(text) <= mostBytes)
            return text;
        System.Text.Unicode.Utf8.FromUtf16(text, new byte[mostBytes - Encoding.UTF8.GetByteCount(More)], out var fitting, out _);
        return text[..fitting] + More;
    }

    private static string Sign(string key, string text) =>
        Convert.ToBase64String(HMACSHA256.HashData(Encoding.UTF8.GetBytes(key), Encoding.UTF8.GetBytes(text)));

    private static JsonObject? Parse(string body)
    {
        try
        {
            return JsonNode.Parse(body, documentOptions: new() { AllowDuplicateProperties = false }) as JsonObject;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>Feishu's signature: HMAC-SHA-256 of nothing, keyed with the seconds and the secret.</summary>
    private JsonObject FeishuMessage(string text, DateTimeOffset now)
    {
        var message = new JsonObject { ["msg_type"] = "text", ["content"] = new JsonObject { ["text"] = text } };
        if (_secret is not null)
        {
            var timestamp = now.ToUnixTimeSeconds().ToString(CultureInfo.InvariantCulture);
            (message["timestamp"], message["sign"]) = (timestamp, Sign($"{timestamp}\n{_secret}", ""));
        }

        return message;
    }

    /// <summary>A service may quote the token that it rejects.</summary>
    private string WithoutSecrets(string text) => $"{_url.PathAndQuery}/{Uri.UnescapeDataString(_url.PathAndQuery)}/{_secret}"
        .Split('/', '?', '&', '=').Where(part => part.Length >= 8).OrderByDescending(part => part.Length)
        .Aggregate(text, (said, part) => said.Replace(part, "***", StringComparison.Ordinal));
}
