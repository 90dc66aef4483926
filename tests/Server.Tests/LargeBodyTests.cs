using System.Net;
using System.Net.Http.Json;
using System.Text;
using System.Text.Json;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Tests;

/// <summary>Bodies far beyond any real topology get a short answer.</summary>
[Collection(PortalCollection.Name)]
public sealed class LargeBodyTests(PortalFixture portal) : IDisposable
{
    private readonly HttpClient _admin = portal.Admin();

    public void Dispose() => _admin.Dispose();

    [Theory]
    [InlineData("{}", 1_000_000, 100)]
    [InlineData("""{"name":"a"}""", 100_000, 1)]
    [InlineData("""{"name":"\ud800"}""", 1, 1)]
    public async Task A_preview_lists_at_most_a_hundred_errors(string node, int times, int errors)
    {
        var cluster = Samples.Name();
        await portal.CreateAsync(Samples.Topology(cluster));
        var document = $$"""{"name":"{{cluster}}","nodes":[{{string.Join(',', Enumerable.Repeat(node, times))}}]}""";
        using var answer = await _admin.PostAsJsonAsync($"/api/v1/clusters/{cluster}/preview", new { document });
        Assert.Equal(errors, await ErrorsAsync(answer));
    }

    [Fact]
    public async Task A_huge_name_is_not_repeated_in_the_answer()
    {
        var paths = string.Join(',', Enumerable.Range(0, 50).Select(i => $$"""{"name":"p{{i}}","kind":"unicast"}"""));
        var name = new string('n', 1_000_000);
        Assert.InRange(await PostAsync($$"""{"name":"c","nodes":[{"name":"{{name}}"}],"paths":[{{paths}}]}""", "application/json"), 50, 100);
        Assert.Equal(1, await PostAsync($$"""{"name":"c","{{name}}":[{{string.Join(',', Enumerable.Repeat(1, 500_000))}}]}""", "application/json"));
    }

    [Fact]
    public async Task Deep_YAML_is_refused() =>
        Assert.Equal(1, await PostAsync(string.Concat(Enumerable.Repeat("- ", 50_000)) + "x", "application/yaml"));

    [Theory]
    [InlineData("true", 50_000, 100)]
    [InlineData("false", 500, 100)]
    [InlineData("true", 2_000_000, 1)]
    public async Task An_import_of_nonsense_lists_at_most_a_hundred_errors(string dryRun, int lines, int errors)
    {
        var file = new ImportFile("ha.cf", Encoding.UTF8.GetBytes(string.Concat(Enumerable.Repeat("x\n", lines))));
        using var answer =
            await _admin.PostAsJsonAsync("/api/v1/import?dryRun=" + dryRun, new ImportRequest { Name = "c", Files = [file] });
        Assert.Equal(errors, await ErrorsAsync(answer));
    }

    [Theory]
    [InlineData("preview", """{"cuts":[null]}""")]
    [InlineData("preview", """{"serversLost":[null]}""")]
    [InlineData("actions/drill", """{"name":"d","steps":[null]}""")]
    [InlineData("actions/drill", """{"name":"d","steps":[{"name":"s","seconds":1,"cuts":[null]}]}""")]
    [InlineData("preview", """{"nodesLost":[MANY"lb1"]}""")]
    public async Task A_list_holds_neither_null_nor_too_many(string route, string body)
    {
        var cluster = Samples.Name();
        await portal.CreateAsync(Samples.Topology(cluster));
        var many = string.Concat(Enumerable.Repeat("\"lb1\",", Api.RequestLists.MostEntries));
        using var content = new StringContent(body.Replace("MANY", many, StringComparison.Ordinal), Encoding.UTF8, "application/json");
        using var answer = await _admin.PostAsync($"/api/v1/clusters/{cluster}/{route}", content);
        Assert.Equal(1, await ErrorsAsync(answer));
    }

    [Theory]
    [InlineData("/api/v1/sign-in")]
    [InlineData("/api/v1/tokens")]
    [InlineData("/api/v1/clusters/any/actions/standby")]
    public async Task A_route_that_takes_no_document_refuses_a_large_body(string route)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, route);
        request.Content = new StringContent($"{{{new string(' ', Api.BodyLimits.SmallBytes)}}}", Encoding.UTF8, "application/json");
        request.Headers.ExpectContinue = true;
        using var answer = await _admin.SendAsync(request);
        Assert.Equal(HttpStatusCode.RequestEntityTooLarge, answer.StatusCode);
        Assert.Contains($"{Api.BodyLimits.SmallBytes}", await answer.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("""{"name":"\ud800"}""")]
    [InlineData("""{"\ud800":1}""")]
    [InlineData("""{"addresses":[{"path":"\udc00"}]}""")]
    public async Task A_part_with_a_broken_string_is_refused(string body)
    {
        var cluster = Samples.Name();
        var etag = await portal.CreateAsync(Samples.Topology(cluster));
        using var request = new HttpRequestMessage(HttpMethod.Patch, $"/api/v1/clusters/{cluster}/nodes/lb1");
        request.Content = new StringContent(body, Encoding.UTF8, "application/json");
        request.Headers.TryAddWithoutValidation("If-Match", etag);
        using var answer = await _admin.SendAsync(request);
        Assert.Equal(1, await ErrorsAsync(answer));
    }

    private async Task<int> PostAsync(string body, string type)
    {
        using var content = new StringContent(body, Encoding.UTF8, type);
        using var answer = await _admin.PostAsync("/api/v1/clusters", content);
        return await ErrorsAsync(answer);
    }

    private static async Task<int> ErrorsAsync(HttpResponseMessage answer)
    {
        Assert.Equal(HttpStatusCode.BadRequest, answer.StatusCode);
        var body = await answer.Content.ReadAsByteArrayAsync();
        Assert.InRange(body.Length, 1, 250_000);
        using var problem = JsonDocument.Parse(body);
        return problem.RootElement.GetProperty("errors").GetArrayLength();
    }
}
