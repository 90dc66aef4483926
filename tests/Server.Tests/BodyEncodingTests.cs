using System.Net;
using System.Text;

namespace ClusterPortal.Server.Tests;

[Collection(PortalCollection.Name)]
public sealed class BodyEncodingTests(PortalFixture portal) : IDisposable
{
    private readonly HttpClient _admin = portal.Admin();

    public void Dispose() => _admin.Dispose();

    [Theory]
    [InlineData("latin1")]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    public async Task A_topology_with_comments_from_any_editor_is_taken(string encoding)
    {
        var yaml = $"# café\nname: {Samples.Name()} # café\npaths: [{{ name: lan, kind: unicast }}]\n"
            + "nodes: [{ name: n1, addresses: [{ path: lan, address: 192.0.2.11 }] }]\n";

        using var answer = await PostAsync(yaml, Encoding.GetEncoding(encoding), "application/yaml");

        Assert.Equal(HttpStatusCode.Created, answer.StatusCode);
    }

    [Theory]
    [InlineData("# café\ndescription: 'hunter2 # é'\n", "application/yaml")]
    [InlineData("{\n\"description\": \"hunter2 # é\" }", "application/json")]
    public async Task A_value_that_is_not_UTF8_is_named_by_its_line(string body, string type)
    {
        using var answer = await PostAsync(body, Encoding.Latin1, type);

        Assert.Equal(HttpStatusCode.BadRequest, answer.StatusCode);
        var problem = await answer.Content.ReadAsStringAsync();
        Assert.Matches("Line 2 of the body is not UTF-8.*iconv", problem);
        Assert.Contains("not-utf8", problem, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", problem, StringComparison.Ordinal);
    }

    private async Task<HttpResponseMessage> PostAsync(string body, Encoding encoding, string type)
    {
        using var content = new ByteArrayContent([.. encoding.GetPreamble(), .. encoding.GetBytes(body)]);
        content.Headers.ContentType = new(type);
        return await _admin.PostAsync("/api/v1/clusters", content);
    }
}
