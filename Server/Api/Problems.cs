using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.AspNetCore.Diagnostics;
using Microsoft.AspNetCore.Http.HttpResults;
using Npgsql;

namespace ClusterPortal.Server.Api;

/// <summary>Errors as problem+json (RFC 9457), each with a type that never changes and, where a document is at fault, the places.</summary>
public static class Problems
{
    public const string Root = "https://clusterportal.dev/problems/";

    public static ProblemHttpResult Of(PortalError error)
    {
        var extensions = new Dictionary<string, object?>(StringComparer.Ordinal);
        if (error.Problems is { Count: > 0 } problems)
            extensions["errors"] = ProblemLimits.First(problems);
        if (error.Theirs is { } theirs)
            extensions["changes"] = theirs;
        if (error.Said is { } said)
            extensions["keyedDetail"] = said.ToKeyed().Bounded();
        return Of(StatusOf(error.Code), error.Code, error.Message, extensions);
    }

    public static ProblemHttpResult Of(int status, string word, string detail, Dictionary<string, object?>? extensions = null) =>
        TypedResults.Problem(ProblemLimits.Shortened(detail), statusCode: status, title: Title(word), type: Root + word,
            extensions: extensions);

    public static ProblemHttpResult TooManyRequests(HttpContext http, int seconds)
    {
        http.Response.Headers.RetryAfter = seconds.ToString(System.Globalization.CultureInfo.InvariantCulture);
        return Of(StatusCodes.Status429TooManyRequests, "too-many-requests", $"Too many requests. Try again in {seconds} s.");
    }

    public static ProblemHttpResult NoCluster(string cluster) => Of(Answers.NoCluster<bool>(cluster).Error!);

    public static ProblemHttpResult NotFound(string detail) => Of(StatusCodes.Status404NotFound, Codes.NotFound, detail);

    public static ProblemHttpResult Invalid(string detail, string pointer, string code) =>
        Of(new PortalError(Codes.Invalid, detail, [new(pointer, code, detail)]));

    /// <summary>What the framework answers by itself gets a type, too.</summary>
    public static void Complete(ProblemDetailsContext context)
    {
        var problem = context.ProblemDetails;
        if (context.Exception is { } e && Database.IsAway(e))
        {
            context.HttpContext.RequestServices.GetRequiredService<DatabaseFailureLog>().Add(e);
            var error = Database.Explain(e, context.HttpContext.Features.Get<CommitWatch>());
            (problem.Status, problem.Title, problem.Detail) = (StatusCodes.Status503ServiceUnavailable, Title(error.Code), error.Message);
            problem.Type = Root + error.Code;
            context.HttpContext.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
            return;
        }

        if (problem.Status == StatusCodes.Status401Unauthorized)
            context.HttpContext.Response.Headers.TryAdd("WWW-Authenticate", "Bearer"); // RFC 9110, 15.5.2
        if (problem.Type is { } type && type.StartsWith(Root, StringComparison.Ordinal))
            return;
        var word = WordOf(problem.Status ?? context.HttpContext.Response.StatusCode);
        if (HoldsNul(context.Exception))
            problem.Detail = "Text must not contain the character U+0000.";
        problem.Type = Root + word;
        problem.Title = Title(word);
        if (problem.Status == StatusCodes.Status400BadRequest)
            problem.Detail ??= "The path, query or body does not match the description at /swagger.";
        if (problem.Status == StatusCodes.Status413PayloadTooLarge)
            problem.Detail ??= $"A body has at most {BodyLimits.SmallBytes} bytes; a topology {Requests.MaxBodyBytes}, "
                + $"and an import {ImportApi.MaxBodyBytes}.";
        if (problem.Status == StatusCodes.Status415UnsupportedMediaType)
            problem.Detail ??= "Send the body with the header Content-Type: application/json, or another type that /swagger lists for it.";
        if (context.Exception is not BadHttpRequestException bad || bad.StatusCode == StatusCodes.Status415UnsupportedMediaType)
            return;
        var misunderstood = Misunderstanding.Of(bad);
        problem.Detail = ProblemLimits.Shortened(misunderstood?.Message ?? bad.Message);
        if (misunderstood is not null)
            problem.Extensions["errors"] = ProblemLimits.First([misunderstood]);
    }

    /// <summary>Middleware: lets <see cref="Complete"/> tell a write that failed from one whose outcome is unknown.</summary>
    public static async Task WatchCommitsAsync(HttpContext http, RequestDelegate next)
    {
        http.Features.Set(CommitWatch.Begin());
        await next(http);
    }

    public static int StatusFor(Exception e) => e switch
    {
        BadHttpRequestException bad => bad.StatusCode,
        _ when Database.IsAway(e) => StatusCodes.Status503ServiceUnavailable,
        _ when HoldsNul(e) => StatusCodes.Status400BadRequest,
        _ => StatusCodes.Status500InternalServerError,
    };

    public static void Configure(ExceptionHandlerOptions options)
    {
        options.StatusCodeSelector = StatusFor;
        options.SuppressDiagnosticsCallback = context => context.Exception is BadHttpRequestException || HoldsNul(context.Exception)
            || (Database.IsAway(context.Exception) && !Database.IsFull(context.Exception));
    }

    /// <summary>PostgreSQL keeps no text with a NUL in it; wherever one came in, it was the caller's.</summary>
    private static bool HoldsNul(Exception? e) => e is PostgresException { SqlState: PostgresErrorCodes.CharacterNotInRepertoire } || (e?.InnerException is { } inner && HoldsNul(inner));

    private static int StatusOf(string code) => code switch
    {
        Codes.Forbidden or Codes.Refused => StatusCodes.Status403Forbidden,
        Codes.NotFound => StatusCodes.Status404NotFound,
        Codes.Invalid => StatusCodes.Status400BadRequest,
        Codes.PreconditionFailed => StatusCodes.Status412PreconditionFailed,
        Codes.PreconditionRequired => StatusCodes.Status428PreconditionRequired,
        Codes.Conflict or Codes.ImpactNotAllowed => StatusCodes.Status409Conflict,
        Codes.Unreachable => StatusCodes.Status504GatewayTimeout,
        Codes.DatabaseAway => StatusCodes.Status503ServiceUnavailable,
        _ => StatusCodes.Status500InternalServerError,
    };

    private static string WordOf(int status) => status switch
    {
        400 => "bad-request",
        401 => "unauthenticated",
        403 => Codes.Forbidden,
        404 => Codes.NotFound,
        405 => "method-not-allowed",
        413 => "too-large",
        415 => "unsupported-media-type",
        429 => "too-many-requests",
        503 => "unavailable",
        _ => "internal",
    };

    private static string Title(string word) => word switch
    {
        "bad-request" => "Bad request",
        "unauthenticated" => "Authentication required",
        "csrf" => "Possible cross-site request",
        "method-not-allowed" => "Method not allowed",
        "too-large" => "The request is too large",
        "unsupported-media-type" => "Unsupported media type",
        "too-many-requests" => "Too many requests",
        "unavailable" => "Service unavailable",
        Codes.Forbidden => "Your role does not allow this",
        Codes.Refused => "Refused",
        Codes.NotFound => "Not found",
        Codes.Invalid => "The document is not valid",
        Codes.PreconditionFailed => "Changed by someone else",
        Codes.PreconditionRequired => "If-Match is required",
        Codes.Conflict => "Conflict with the current state",
        Codes.Unreachable => "The agent is unreachable",
        Codes.DatabaseAway => "The database is unreachable",
        Codes.DatabaseFull => "The database's disk is full",
        Codes.CommitUnknown => "The change may or may not be stored",
        Codes.ImpactNotAllowed => "It would interrupt more than you allow",
        "idempotency-mismatch" => "The key was used for another request",
        "idempotency-under-way" => "The first request with that key is still in progress",
        _ => "Internal error in the portal",
    };
}
