using System.Text;
using System.Text.Json.Nodes;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Files;

namespace ClusterPortal.Client.Shell.Portal;

/// <param name="Path">Below /api/v1/, with its query.</param>
internal sealed record PortalRequest(HttpMethod Method, string Path)
{
    private const int LargeBody = 256 * 1024;

    public JsonNode? Json { get; init; }

    /// <value>The body, sent as it was written; problems are then reported by line.</value>
    public TopologyFile? File { get; init; }

    /// <value>Those without a value are left out.</value>
    public IReadOnlyList<(string Name, string? Value)> Headers { get; init; } = [];

    /// <summary>A name as one segment of a path.</summary>
    public static string Segment(string name) => name is "" or "." or ".."
        ? throw new CliException(ExitCode.Usage, $"\"{name}\" is not a name. \"clusterportal get --help\" shows how to list names.")
        : Uri.EscapeDataString(name);

    /// <summary>Of the parameters that have a value, starting with the question mark.</summary>
    public static string Query(params (string Name, object? Value)[] parameters) =>
        "?" + string.Join('&', parameters.Where(p => p.Value is not null).Select(p => $"{p.Name}={Uri.EscapeDataString($"{p.Value}")}"));

    public HttpRequestMessage ToMessage()
    {
        var message = new HttpRequestMessage(Method, Path);
        var isYaml = File is { IsJson: false, JsonWithSecrets: null };
        if ((File?.JsonWithSecrets ?? File?.Text ?? Json?.ToJsonString()) is { } body)
            message.Content = new StringContent(body, Encoding.UTF8, isYaml ? "application/yaml" : "application/json");
        // A server that refuses a large body closes the connection, and its answer would be lost in the middle of the upload.
        if (message.Content?.Headers.ContentLength > LargeBody)
            message.Headers.ExpectContinue = true;
        foreach (var (name, value) in Headers.Where(header => header.Value is not null))
            message.Headers.TryAddWithoutValidation(name, value!.ReplaceLineEndings(" "));
        return message;
    }
}

/// <param name="Date">The portal's clock.</param>
internal sealed record PortalAnswer(JsonNode Json, string? ETag, DateTimeOffset? Date);
