using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using ClusterPortal.Client.Shell.Errors;

namespace ClusterPortal.Client.Shell.Portal;

/// <summary>Sends requests to the portal. Every failure becomes a <see cref="CliException"/>.</summary>
internal sealed class PortalClient : IDisposable
{
    public const string MayBeDone = "The request may have been carried out; check with \"clusterportal status\" before you repeat it.";

    private static readonly TimeSpan LongestRequest = TimeSpan.FromMinutes(2);

    private readonly string _url;
    private readonly PortalTrust? _trust;
    private readonly HttpClient _http;
    private readonly CancellationToken _cancel;

    public PortalClient(Login login, CancellationToken cancel)
    {
        (_url, _trust, _cancel) = (login.Url, new PortalTrust(login), cancel);
        _http = PortalTransport.Open(login, _trust);
    }

    /// <param name="http">Verifies the portal and signs in by itself.</param>
    public PortalClient(string url, HttpClient http, CancellationToken cancel) => (_url, _http, _cancel) = (url, http, cancel);

    /// <value>It has sent a request that may change something.</value>
    public bool HasWritten { get; private set; }

    public async Task<JsonNode> GetAsync(string path) => (await SendAsync(new(HttpMethod.Get, path))).Json;

    public async Task<JsonNode> PostAsync(string path, JsonNode? body) =>
        (await SendAsync(new(HttpMethod.Post, path) { Json = body })).Json;

    public async Task<PortalAnswer> SendAsync(PortalRequest request)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(_cancel);
        limit.CancelAfter(LongestRequest);
        using var response = await ExchangeAsync(request, HttpCompletionOption.ResponseContentRead, limit.Token);
        var json = response.StatusCode == HttpStatusCode.NoContent ? new JsonObject() : await JsonOfAsync(response);
        return new PortalAnswer(json ?? throw NotThePortal(response), response.Headers.ETag?.Tag, response.Headers.Date);
    }

    /// <param name="type">The media type that the portal answers with.</param>
    public async Task<(string Name, byte[] Content)> DownloadAsync(string path, string type)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(_cancel);
        limit.CancelAfter(LongestRequest);
        using var response = await ExchangeAsync(new(HttpMethod.Get, path), HttpCompletionOption.ResponseContentRead, limit.Token);
        var headers = response.Content.Headers;
        return headers.ContentType?.MediaType == type && headers.ContentDisposition?.FileNameStar is { } name
            ? (Path.GetFileName(name), await response.Content.ReadAsByteArrayAsync(_cancel))
            : throw NotThePortal(response);
    }

    /// <summary>Without a time limit: a proxy may hold back the headers of a stream until its first event.</summary>
    public async Task<HttpResponseMessage> OpenStreamAsync(string path, string lastEventId)
    {
        var request = new PortalRequest(HttpMethod.Get, path)
        {
            Headers = [("Accept", "text/event-stream"), ("Last-Event-ID", lastEventId)],
        };
        return await ExchangeAsync(request, HttpCompletionOption.ResponseHeadersRead, _cancel);
    }

    public void Dispose() => _http.Dispose();

    private async Task<HttpResponseMessage> ExchangeAsync(PortalRequest request, HttpCompletionOption until, CancellationToken cancel)
    {
        try
        {
            HasWritten |= request.Method != HttpMethod.Get && !request.Path.Contains("dryRun=true", StringComparison.Ordinal);
            using var message = request.ToMessage();
            var response = await _http.SendAsync(message, until, cancel);
            if (response.IsSuccessStatusCode)
                return response;
            using (response)
                throw await RefusalAsync(request, response);
        }
        catch (Exception e)
            when (e is HttpRequestException or IOException or OperationCanceledException && !_cancel.IsCancellationRequested)
        {
            if (_trust?.Refusal is { } refusal)
                throw new CliException(ExitCode.Unreachable, $"Not connecting to {_url}: {refusal}");
            var why = e is OperationCanceledException ? "it did not answer in time" : e.GetBaseException().Message.TrimEnd('.');
            var remedy = request.Method != HttpMethod.Get
                && e is not HttpRequestException { HttpRequestError: HttpRequestError.ConnectionError }
                ? MayBeDone
                : "Check the address and that the portal runs. Without it, use \"clusterportal-agent status\" on a node.";
            throw new CliException(ExitCode.Unreachable, $"Cannot reach the portal at {_url}: {why}. {remedy}") { IsTransient = true };
        }
    }

    private async Task<CliException> RefusalAsync(PortalRequest request, HttpResponseMessage response)
    {
        if (response.Content.Headers.ContentType?.MediaType != "application/problem+json" || await JsonOfAsync(response) is not { } json)
            return NotThePortal(response);
        var problem = CliJson.Read<Problem>(json);
        var said = problem.Detail ?? problem.Title + ".";
        var (code, message) = (int)response.StatusCode switch
        {
            401 => (ExitCode.Denied, $"{_url} does not accept the token: it is wrong, expired or revoked. "
                + "Create one in the dashboard under Administration and run \"clusterportal login\"."),
            403 => (ExitCode.Denied, $"{said} Log in with a token that has a higher role."),
            404 => (ExitCode.NotFound, $"{said} \"clusterportal get --help\" shows how to list what exists."),
            409 => (ExitCode.Conflict, said.Replace("force=true", "--force", StringComparison.Ordinal)),
            412 => (ExitCode.Conflict, "Someone else changed it meanwhile, so nothing was done. Review their change and try again."),
            400 when request.File is { } file => (ExitCode.Invalid, $"{file.Path} is not a valid topology. Nothing was changed."),
            400 or 413 or 415 or 422 => (ExitCode.Invalid, said),
            429 or 503 => (ExitCode.Unreachable, said),
            _ => (ExitCode.Failed, said),
        };
        var errors = (problem.Errors ?? []).Where(e => e.Message != message)
            .Select(e => request.File?.Describe(e) ?? $"{e.Pointer} {e.Message}".TrimStart());
        return new CliException(code, message)
        {
            Details =
            [
                .. errors, .. (problem.Changes ?? []).Select(change => $"{change.Change} {change.Pointer}"),
                .. (problem.Impacts ?? []).Select(impact => impact.Message),
            ],
            Status = (int)response.StatusCode,
            ProblemType = problem.Type?.Split('/')[^1],
            IsTransient = code == ExitCode.Unreachable || response.StatusCode == HttpStatusCode.InternalServerError,
        };
    }

    private CliException NotThePortal(HttpResponseMessage response) => new(ExitCode.Unreachable,
        $"{_url} answered with HTTP {(int)response.StatusCode}, but not as a portal does. "
        + (response.Headers.Location is { } moved ? $"It redirects to {moved}; log in there." : "Check the address and any proxy."))
    {
        IsTransient = response.StatusCode >= HttpStatusCode.InternalServerError, // a proxy in front of a stopped portal
    };

    private async Task<JsonNode?> JsonOfAsync(HttpResponseMessage response)
    {
        try
        {
            return JsonNode.Parse(await response.Content.ReadAsByteArrayAsync(_cancel));
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
