using System.Net.Http.Json;
using System.Text.Json.Nodes;

namespace ClusterPortal.Server.Tests.Contract;

[Collection(PortalCollection.Name)]
public sealed class SwaggerPageTests(PortalFixture portal)
{
    [Fact]
    public async Task Swagger_UI_reads_the_whole_description_as_OpenAPI_3_0()
    {
        using var admin = portal.Admin();
        Assert.Contains("v1/ui.json", await admin.GetStringAsync("/swagger/index.js"), StringComparison.Ordinal);

        var json = (await admin.GetFromJsonAsync<JsonObject>("/swagger/v1/ui.json"))!;
        var shown = new ApiDocument(json);

        Assert.StartsWith("3.0.", $"{json["openapi"]}", StringComparison.Ordinal);
        Assert.Equal(Requests(ApiDocument.Current), Requests(shown));
        Assert.Empty(Annotations(ApiDocument.Current).Except(Annotations(shown)));
        Assert.All(shown.Schemas, schema => Assert.NotNull(schema.Value!["example"]));
    }

    [Fact]
    public async Task Swagger_UI_draws_little_and_the_released_document_keeps_every_response()
    {
        using var admin = portal.Admin();
        var script = await admin.GetStringAsync("/swagger/index.js");
        var shown = await ResponsesAsync("/swagger/v1/ui.json");
        var released = await ResponsesAsync(ApiDocument.Place);

        Assert.Contains("\"docExpansion\":\"none\"", script, StringComparison.Ordinal);
        Assert.Contains("\"syntaxHighlight\":false", script, StringComparison.Ordinal);
        Assert.DoesNotContain(shown, response => response.Key.StartsWith('4'));
        Assert.Contains($"**412** {released["412"]!["description"]}", $"{shown["default"]!["description"]}", StringComparison.Ordinal);
        Assert.DoesNotContain("412", $"{released["default"]!["description"]}", StringComparison.Ordinal);

        async Task<JsonObject> ResponsesAsync(string place)
        {
            var document = await admin.GetFromJsonAsync<JsonObject>(place);
            return document!["paths"]!["/api/v1/clusters/{cluster}/topology"]!["put"]!["responses"]!.AsObject();
        }
    }

    [Fact]
    public async Task The_status_has_its_headline_in_English_also_for_a_Chinese_browser()
    {
        var topology = Samples.Topology(Samples.Name());
        await portal.CreateAsync(topology);
        using var admin = portal.Admin();
        admin.DefaultRequestHeaders.Add("Accept-Language", "zh-Hans");

        var status = await admin.GetFromJsonAsync<JsonObject>($"/api/v1/clusters/{topology.Name}/status");

        Assert.Contains("agents", $"{status!["verdict"]!["summary"]}", StringComparison.Ordinal);
    }

    private static IEnumerable<string> Requests(ApiDocument document) =>
        document.Operations.Select(operation => $"{operation} {operation.Body}");

    private static IEnumerable<string> Annotations(ApiDocument document) =>
        from schema in document.Schemas
        from field in schema.Value!["properties"]?.AsObject() ?? []
        from keyword in (string[])["description", "default"]
        where field.Value![keyword] is not null
        select $"{schema.Key}.{field.Key}: {field.Value![keyword]}";
}
