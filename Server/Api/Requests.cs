using ClusterPortal.Agent.Operations.Editing;
using ClusterPortal.Server.Access;
using ClusterPortal.Server.Topologies;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Api;

/// <summary>What endpoints read out of a request in the same way.</summary>
public static class Requests
{
    /// <summary>The largest body of any request: a topology, or an import of several files.</summary>
    public const int MaxBodyBytes = CanonicalJson.MaxLength;

    public const string WhyHeader = "X-Change-Reason";

    public static Actor Actor(this HttpContext http)
    {
        return Access.Actor.For(http, http.User)
            ?? throw new InvalidOperationException("An endpoint that needs a role was reached without one.");
    }

    /// <summary>The ETag the caller has read, with its quotes; an error when it says none.</summary>
    public static Answer<string> IfMatch(this HttpContext http)
    {
        var header = http.Request.Headers.IfMatch.ToString().Trim();
        return header.Length > 0
            ? Answers.Ok(header)
            : Answers.Not<string>(Codes.PreconditionRequired, $"A change requires If-Match, so that it cannot overwrite someone else's. GET the resource first and send its ETag.");
    }

    /// <summary>The same, or null for who adds what must not be there yet (If-None-Match: *).</summary>
    public static Answer<string> IfMatchOrNew(this HttpContext http)
    {
        return http.Request.Headers.IfNoneMatch.ToString().Trim() == "*" ? new(null, null) : http.IfMatch();
    }

    public static string Why(this HttpContext http)
    {
        return http.Request.Headers[WhyHeader].ToString();
    }

    /// <summary>The body as text of a bounded length. Only the comments of YAML may have bytes that are not UTF-8.</summary>
    public static async Task<Answer<string>> TextAsync(this HttpContext http, bool isYaml = false)
    {
        using var body = new MemoryStream();
        var buffer = new byte[16 * 1024];
        int read;
        while ((read = await http.Request.Body.ReadAsync(buffer, http.RequestAborted)) > 0)
        {
            if (body.Length + read > MaxBodyBytes)
                return Answers.Not<string>(Codes.Invalid, $"The body is longer than {MaxBodyBytes} bytes.", [ValidationProblem.Of("", "too-long", $"At most {MaxBodyBytes} bytes are accepted.")]);
            body.Write(buffer, 0, read);
        }

        var text = InputText.Read(body.ToArray());
        var undecodable = isYaml ? UndecodableYaml.FirstLine(text) : InputText.FirstUndecodableLine(text);
        if (undecodable is not { } line)
            return Answers.Ok(text);
        Sentence problem = $"Line {line} of the body is not UTF-8. Convert the file from its encoding with iconv.";
        return Answers.Not<string>(Codes.Invalid, problem, [ValidationProblem.Of("", "not-utf8", problem)]);
    }

    /// <summary>The body, JSON or YAML, as a topology whose shape is right; its rules are checked later.</summary>
    internal static async Task<Answer<AppliedFile>> TopologyAsync(this HttpContext http)
    {
        var isYaml = http.Request.ContentType?.Contains("yaml", StringComparison.OrdinalIgnoreCase) == true;
        var text = await http.TextAsync(isYaml);
        if (text.Error is { } error)
            return new(null, error);
        try
        {
            var json = isYaml ? Yaml.ToJsonOnSameLines(text.Value!) : text.Value!;
            return TopologyText.Parse(json).As(written => new AppliedFile(written, json, ExportStamp.In(text.Value!)));
        }
        catch (FormatException e)
        {
            return Answers.Not<AppliedFile>(Codes.Invalid, $"{e.Message}", [new("", "not-yaml", e.Message)]);
        }
    }
}
