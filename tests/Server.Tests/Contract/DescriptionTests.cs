using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using ClusterPortal.Client.Model.Editing;
using Xunit.Sdk;

namespace ClusterPortal.Server.Tests.Contract;

public sealed class DescriptionTests
{
    private static ApiDocument Document => ApiDocument.Current;

    [Fact]
    public void Every_field_has_a_sentence()
    {
        var bare = Document.Schemas.SelectMany(schema => (schema.Value!["properties"]?.AsObject() ?? [])
            .Where(field => string.IsNullOrEmpty((string?)field.Value!["description"])).Select(field => $"{schema.Key}.{field.Key}"));
        Assert.True(!bare.Any(), $"Give these a <value> or <param> comment: {string.Join(", ", bare)}");
    }

    [Fact]
    public void The_topology_has_the_fields_sentences_and_defaults_of_its_JSON_Schema()
    {
        Assert.Equal(1, (int)Document.Schemas["RealServer"]!["properties"]!["weight"]!["default"]!);
        Compare(FormSchema.Root, Document.Schemas["ClusterTopology"]!);
    }

    [Fact]
    public void Clusters_and_status_come_first()
    {
        var document = JsonNode.Parse(Document.Text)!;
        Assert.Equal(["Clusters", "Status"], document["tags"]!.AsArray().Take(2).Select(tag => (string?)tag!["name"]));
        Assert.Equal("/api/v1/clusters/{cluster}/status", document["paths"]!.AsObject().First().Key);
    }

    [Theory]
    [InlineData(200, """{ "name": "g", "colour": 1 }""", "/colour is not described")]
    [InlineData(200, """{ "name": "g", "stickiness": "1" }""", "/stickiness: String")]
    [InlineData(200, """{ "name": "g", "resources": [{ "kind": "ip", "name": "v" }] }""", "address is missing")]
    [InlineData(200, """{ "name": "g", "conditions": [{ "kind": "file", "name": "c", "file": "f", "unit": "u" }] }""", "/unit is not")]
    [InlineData(202, "{}", "the status")]
    [InlineData(404, "{}", "application/json")]
    public async Task A_response_that_is_not_described_fails_its_test(int status, string body, string expected)
    {
        using var client = new HttpClient(new DescribedResponses(new Answering((HttpStatusCode)status, body)));
        var failure = await Assert.ThrowsAsync<FailException>(() => client.GetAsync("http://localhost/api/v1/clusters/c/groups/g"));
        Assert.Contains(expected, failure.Message, StringComparison.Ordinal);
    }

    private static JsonNode Named(JsonNode? reference) => Document.Schemas[reference!.ToString().Split('/')[^1]]!;

    private static void Compare(JsonObject schema, JsonNode api)
    {
        foreach (var (word, kind) in FormSchema.Kinds(schema))
            Compare(kind, Named(api["discriminator"]!["mapping"]![word]));
        JsonNode[] parts = api["allOf"] is JsonArray parents ? [api, Named(parents[0]!["$ref"])] : [api];
        foreach (var field in FormSchema.Fields(schema, []))
        {
            var described = parts.Select(part => part["properties"]?[field.Name]).Single(found => found is not null)!;
            var required = parts.SelectMany(part => part["required"]?.AsArray() ?? []).Any(name => (string?)name == field.Name);
            Assert.Equal(
                (field.Name, field.Help, schema["properties"]![field.Name]!["default"]?.ToJsonString(), field.Required),
                (field.Name, (string?)described["description"], described["default"]?.ToJsonString(), required));
            if (field.Inner is { } inner)
                Compare(inner, Named((described["items"]?["oneOf"]?[0] ?? described["items"] ?? described)["$ref"]));
        }
    }

    private sealed class Answering(HttpStatusCode status, string body) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            Task.FromResult(new HttpResponseMessage(status) { Content = new StringContent(body, Encoding.UTF8, "application/json") });
    }
}
