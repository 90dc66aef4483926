using System.Collections.Specialized;
using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using System.Web;

namespace ClusterPortal.Agent.Host.Tests.Cloud;

/// <summary>The packaged scripts with the clouds' own CLIs, against a mock on loopback and with dummy credentials.</summary>
[Trait("Suite", "soak")]
public sealed class CloudScriptTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly HttpListener _api = new();
    private volatile string _target = "1";
    private volatile bool _denies;

    public void Dispose()
    {
        _api.Close();
        _folder.Dispose();
    }

    [Theory]
    [InlineData("aws-route rtb-1,rtb-2", "10.9.0.1")]
    [InlineData("aws-route rtb-1", "2001:db8::1")]
    [InlineData("hetzner-floating-ip 4", "10.9.0.1")]
    [InlineData("hetzner-floating-ip 6", "2001:db8::1")]
    public void A_script_attaches_and_tells_elsewhere_from_an_error(string script, string address)
    {
        var url = $"http://127.0.0.1:{Ports.Reserve()}";
        _api.Prefixes.Add(url + "/");
        _api.Start();
        _ = Task.Run(ServeAsync);
        File.WriteAllText(_folder["conf"], $"""
            AWS_ENDPOINT_URL={url} AWS_EC2_METADATA_DISABLED=true AWS_ACCESS_KEY_ID=dummy AWS_SECRET_ACCESS_KEY=dummy
            AWS_DEFAULT_REGION=eu-central-1 NETWORK_INTERFACE=eni-2
            HCLOUD_ENDPOINT={url} HCLOUD_TOKEN={new string('d', 64)} SERVER_ID=2
            """);
        Assert.EndsWith("status 1", Run($"{script} attach 10.9.0.77"), StringComparison.Ordinal);
        Assert.Equal("status 3", Run($"{script} check {address}"));
        Assert.EndsWith("status 0", Run($"{script} attach {address}"), StringComparison.Ordinal);
        Assert.Equal(("2", "status 0"), (_target, Run($"{script} check {address}")));
        _denies = true;
        Assert.EndsWith("status 1", Run($"{script} check {address}"), StringComparison.Ordinal);
    }

    private string Run(string line) => Tool.Run("env", "-i", "PATH=/usr/bin", "CLUSTERPORTAL_CLOUD_CONF=" + _folder["conf"],
        "HOME=" + _folder[""], "sh", "-c", $"{Examples.Repository}/build/packaging/agent/cloud/{line} 2>&1; echo status $?").Trim();

    private async Task ServeAsync()
    {
        while (_api.IsListening)
        {
            var call = await _api.GetContextAsync();
            using var body = new StreamReader(call.Request.InputStream);
            var (path, text) = (call.Request.Url!.AbsolutePath, await body.ReadToEndAsync());
            var answer = _denies ? null : path == "/" ? Aws(HttpUtility.ParseQueryString(text)) : Hetzner(path, text);
            (call.Response.StatusCode, call.Response.ContentType) = (answer is null ? 400 : 200, "application/json");
            call.Response.Close(Encoding.UTF8.GetBytes(answer ?? ""), willBlock: true);
        }
    }

    private string? Aws(NameValueCollection form)
    {
        if (form["Action"] == "DescribeRouteTables")
        {
            var target = $"<networkInterfaceId>eni-{_target}</networkInterfaceId>";
            return $"""
                <DescribeRouteTablesResponse><routeTableSet><item><routeSet>
                <item><destinationCidrBlock>0.0.0.0/0</destinationCidrBlock><networkInterfaceId>eni-2</networkInterfaceId></item>
                <item><destinationCidrBlock>10.9.0.1/32</destinationCidrBlock>{target}</item>
                <item><destinationIpv6CidrBlock>2001:db8::1/128</destinationIpv6CidrBlock>{target}</item>
                </routeSet></item></routeTableSet></DescribeRouteTablesResponse>
                """;
        }

        if (form["DestinationCidrBlock"] != "10.9.0.1/32" && form["DestinationIpv6CidrBlock"] != "2001:db8::1/128")
            return null;
        _target = form["NetworkInterfaceId"]!["eni-".Length..];
        return "<ReplaceRouteResponse/>";
    }

    private string? Hetzner(string path, string body)
    {
        const string Done = """{"id": 9, "status": "success", "progress": 100}""";
        if (path.EndsWith("/actions/assign", StringComparison.Ordinal))
            _target = $"{JsonNode.Parse(body)!["server"]}";
        return path switch
        {
            "/floating_ips/4" => $$"""{"floating_ip": {"id": 4, "type": "ipv4", "ip": "10.9.0.1", "server": {{_target}} } }""",
            "/floating_ips/6" => $$"""{"floating_ip": {"id": 6, "type": "ipv6", "ip": "2001:db8::/64", "server": {{_target}} } }""",
            "/servers/2" => """{"server": {"id": 2}}""",
            _ => path.Contains("/actions", StringComparison.Ordinal) ? $$"""{"action": {{Done}}, "actions": [{{Done}}]}""" : null,
        };
    }
}
