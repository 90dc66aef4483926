using System.Net;
using System.Text.Json;

namespace ClusterPortal.Server.Tests.Contract;

/// <summary>Fails the test that gets a response whose status, headers or body the OpenAPI document does not describe.</summary>
internal sealed class DescribedResponses(HttpMessageHandler inner) : DelegatingHandler(inner)
{
    private static readonly string[] Headers =
        ["ETag", "Location", "Retry-After", "Idempotency-Replayed", "X-Service-Impact", "X-Unused-Parameters"];

    private readonly ApiDocument _document = ApiDocument.Current;

    /// <summary>For the data of a stream's event, which only its reader sees.</summary>
    public static void CheckEvent(HttpResponseMessage stream, string data)
    {
        var described = ApiDocument.Current.OperationOf(stream.RequestMessage!)!.Response(HttpStatusCode.OK)!;
        Assert.Null(ApiDocument.Current.Fit.Misfit(described["content"]!["text/event-stream"]!["schema"], JsonElement.Parse(data)));
    }

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var response = await base.SendAsync(request, cancellationToken);
        if (request.RequestUri!.AbsolutePath.StartsWith("/api/v1/", StringComparison.Ordinal)
            && await MisfitAsync(request, response, cancellationToken) is { } misfit)
            Assert.Fail($"OpenAPI does not describe the {(int)response.StatusCode} of {request.Method} {request.RequestUri}: {misfit}");
        return response;
    }

    private async Task<string?> MisfitAsync(HttpRequestMessage request, HttpResponseMessage response, CancellationToken cancel)
    {
        var operation = _document.OperationOf(request);
        if (operation is null && response.IsSuccessStatusCode)
            return "the route";
        // A route that does not exist is refused like any other request.
        if ((operation ?? _document.Operations.First(any => any.IsWrite)).Response(response.StatusCode) is not { } described)
            return "the status";
        if (Array.Find(Headers, name => response.Headers.Contains(name) && described["headers"]?[name] is null) is { } header)
            return header;
        if (response.Content.Headers.ContentType?.MediaType is not { } type)
            return described["content"] is null ? null : "an empty body";
        if (described["content"]?[type] is not { } content)
            return type;
        if (!type.EndsWith("json", StringComparison.Ordinal))
            return null;
        using var body = JsonDocument.Parse(await response.Content.ReadAsByteArrayAsync(cancel));
        return _document.Fit.Misfit(content["schema"], body.RootElement);
    }
}
