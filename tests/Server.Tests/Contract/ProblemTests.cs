using System.Net;
using System.Text.Json.Nodes;

namespace ClusterPortal.Server.Tests.Contract;

/// <summary>What a program gets that asks for something else than there is: a problem with its place, whatever it accepts; never a page.</summary>
[Collection(PortalCollection.Name)]
public sealed class ProblemTests(PortalFixture portal)
{
    [Theory]
    [InlineData("nowhere", HttpStatusCode.NotFound, "not-found", null)]
    [InlineData("audit?limit=many", HttpStatusCode.BadRequest, "bad-request", "/limit")]
    [InlineData("clusters/{cluster}/revisions/last", HttpStatusCode.NotFound, "not-found", null)]
    [InlineData("clusters/{cluster}/status?at=then", HttpStatusCode.BadRequest, "bad-request", "/at")]
    [InlineData("clusters/{cluster}/events?severity=bad", HttpStatusCode.BadRequest, "invalid", "/severity")]
    public Task A_question_that_is_not_understood_is_answered_by_a_problem(string path, HttpStatusCode status, string type, string? pointer) => ExpectAsync(HttpMethod.Get, path, null, status, type, pointer);

    [Theory]
    [InlineData("tokens", """{ "name": "x" }""", "/role")]
    [InlineData("tokens", """{ "name": "x", "role": "viewer", "days": "many" }""", "/days")]
    [InlineData("tokens", """{ "name": "x", "role": "viewer", "day": 1 }""", "/day")]
    [InlineData("tokens", """{ "name": "x", "role": null }""", "/role")]
    [InlineData("tokens", "", "")]
    [InlineData("tokens", "{ name", "")]
    [InlineData("clusters/{cluster}/preview", """{ "cuts": [{ "from": "lb1" }] }""", "/cuts/0/to")]
    public Task A_body_that_is_not_understood_is_answered_with_the_place(string path, string body, string pointer) => ExpectAsync(HttpMethod.Post, path, body, HttpStatusCode.BadRequest, "bad-request", pointer);

    [Fact]
    public Task An_unknown_action_is_not_found() => ExpectAsync(HttpMethod.Post, "clusters/{cluster}/actions/stand-by", "{}", HttpStatusCode.NotFound, "not-found", null);

    [Fact]
    public async Task Events_are_chosen_by_the_words_that_they_carry()
    {
        var cluster = Samples.Name();
        await portal.CreateAsync(Samples.Topology(cluster));
        using var admin = portal.Admin();
        Assert.Equal(HttpStatusCode.OK, (await admin.GetAsync($"/api/v1/clusters/{cluster}/events?severity=warning")).StatusCode);
    }

    [Fact]
    public async Task Who_brings_no_credentials_is_told_which_kind_is_taken()
    {
        using var anyone = portal.Anonymous();
        Assert.Equal("Bearer", (await anyone.GetAsync("/api/v1/clusters")).Headers.WwwAuthenticate.ToString());
    }

    private async Task ExpectAsync(HttpMethod method, string path, string? body, HttpStatusCode status, string type, string? pointer)
    {
        var cluster = Samples.Name();
        await portal.CreateAsync(Samples.Topology(cluster));
        using var admin = portal.Admin();
        using var request = new HttpRequestMessage(method, "/api/v1/" + path.Replace("{cluster}", cluster, StringComparison.Ordinal));
        request.Headers.Add("Accept", "*/*"); // as curl does
        if (body is not null)
            request.Content = new StringContent(body, System.Text.Encoding.UTF8, "application/json");
        using var answer = await admin.SendAsync(request);
        var text = await answer.Content.ReadAsStringAsync();
        Assert.True((status, "application/problem+json") == (answer.StatusCode, answer.Content.Headers.ContentType?.MediaType), text);
        var problem = JsonNode.Parse(text)!;
        Assert.EndsWith("/" + type, problem["type"]!.ToString(), StringComparison.Ordinal);
        Assert.Equal(pointer, problem["errors"]?[0]?["pointer"]?.ToString());
        Assert.DoesNotContain("ClusterPortal.", text, StringComparison.Ordinal); // types are nobody's business
    }
}
