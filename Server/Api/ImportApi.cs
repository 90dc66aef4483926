using System.Text.Json;
using ClusterPortal.Server.Topologies;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Mvc;

namespace ClusterPortal.Server.Api;

/// <summary>Creates a cluster from the files of keepalived, heartbeat, ldirectord, ipvsadm or Pacemaker.</summary>
public static class ImportApi
{
    /// <summary>The files grow by a third in base64; the rest is for their names and the answers.</summary>
    internal const int MaxBodyBytes = ImportLimits.MaxBytes / 2 * 3;

    public static void Map(RouteGroupBuilder api) =>
        api.MapPost("/import", Import).WithTags("Import").WithSummary("Create a cluster from keepalived, heartbeat, ldirectord, ipvsadm or Pacemaker files").RequireAuthorization(Roles.Admin)
            .WithDescription(
            "dryRun=true accounts for every line of every file and creates nothing. "
            + "JSON with base64 contents, or multipart/form-data with the fields name, timing, acceptSplitRisk, answers.KEY and "
            + "the files.")
            .Accepts<ImportRequest>("application/json", "multipart/form-data").DisableAntiforgery()
            .WithMetadata(new BodyExample(Examples.Import), new GivesETag(), new RequestSizeLimitAttribute(MaxBodyBytes));

    private static async Task<Results<Ok<ImportReport>, Created<ClusterInfo>, ProblemHttpResult>> Import(
        HttpContext http, ImportService imports, bool dryRun = false, bool brief = false)
    {
        ImportRequest? request;
        try
        {
            request = http.Request.HasFormContentType ? await FromFormAsync(http) : await http.Request.ReadFromJsonAsync<ImportRequest>(http.RequestAborted);
        }
        catch (Exception e) when (e is JsonException or InvalidDataException)
        {
            return Problems.Invalid($"The body cannot be parsed: {e.Message}", "", "not-understood");
        }

        if (request is null)
            return Problems.Invalid("The body is empty.", "", "missing");
        if (dryRun)
        {
            var preview = await imports.PreviewAsync(http.Actor(), request, http.RequestAborted);
            if (preview.Error is { } refused)
                return Problems.Of(refused);
            return TypedResults.Ok(brief ? ImportText.Brief(preview.Value!) : preview.Value);
        }

        var created = await imports.ImportAsync(http.Actor(), request, http.RequestAborted);
        if (created.Error is { } error)
            return Problems.Of(error);
        http.Response.Headers.ETag = created.Value!.ETag;
        return TypedResults.Created($"/api/v1/clusters/{created.Value.Name}", created.Value);
    }

    private static async Task<ImportRequest> FromFormAsync(HttpContext http)
    {
        var form = await http.Request.ReadFormAsync(http.RequestAborted);
        var files = new List<ImportFile>();
        foreach (var file in form.Files)
        {
            using var content = new MemoryStream();
            await file.CopyToAsync(content, http.RequestAborted);
            files.Add(new(file.FileName, content.ToArray()));
        }

        return new()
        {
            Name = form["name"].ToString(),
            Files = files,
            Timing = form["timing"].ToString() is { Length: > 0 } timing ? timing : "file",
            AcceptSplitRisk = bool.TryParse(form["acceptSplitRisk"], out var accepted) && accepted,
            Answers = form.Where(field => field.Key.StartsWith("answers.", StringComparison.Ordinal))
                .ToDictionary(field => field.Key["answers.".Length..], field => field.Value.ToString(), StringComparer.Ordinal),
        };
    }
}
