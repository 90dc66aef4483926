using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace ClusterPortal.Server.Tests.Alerting;

/// <summary>A webhook on loopback that takes any path.</summary>
public sealed class Receiver : IAsyncDisposable
{
    private readonly WebApplication _app;

    private Receiver()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        _app = builder.Build();
        _app.Urls.Add("http://127.0.0.1:0");
        _app.MapPost("/{**path}", async (JsonObject body, HttpRequest request) =>
        {
            var (status, answer) = Answer;
            Requests.Enqueue((request.Path + request.QueryString, body, status));
            await Hold;
            return Results.Text(answer, statusCode: status);
        });
    }

    public string Url => _app.Urls.First();

    public (int Status, string Body) Answer { get; set; } = (200, "");

    /// <value>The answer waits for this.</value>
    public Task Hold { get; set; } = Task.CompletedTask;

    public ConcurrentQueue<(string Target, JsonObject Body, int Status)> Requests { get; } = new();

    /// <value>Of the messages in the plain format that were accepted.</value>
    public IReadOnlyList<string> Lines =>
        [.. Requests.Where(r => r.Status == 200).SelectMany(r => r.Body["lines"]!.AsArray()).Select(l => (string)l!)];

    public IReadOnlyList<JsonNode> Alerts =>
        [.. Requests.Where(r => r.Status == 200).SelectMany(r => r.Body["alerts"]!.AsArray()).Select(alert => alert!)];

    public static async Task<Receiver> StartAsync()
    {
        var receiver = new Receiver();
        await receiver._app.StartAsync();
        return receiver;
    }

    public Task ToldAsync(string text) =>
        Wait.UntilAsync(() => Task.FromResult(Lines.Any(l => l.Contains(text, StringComparison.Ordinal))), $"a line says {text}");

    public ValueTask DisposeAsync() => _app.DisposeAsync();
}
