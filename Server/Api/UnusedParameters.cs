using System.Reflection;
using Microsoft.AspNetCore.Http.Metadata;

namespace ClusterPortal.Server.Api;

/// <summary>
/// Names the query parameters that a write does not use. Clients may send such, so the write goes on, unless the caller has
/// asked for a dry run.
/// </summary>
internal static class UnusedParameters
{
    public const string Header = "X-Unused-Parameters";

    private const int MostNamed = 10;
    private const int LongestName = 40;

    public static Task CheckAsync(HttpContext http, RequestDelegate next)
    {
        if (http.Request.Query.Count == 0 || http.GetEndpoint()?.Metadata is not { } endpoint
            || endpoint.GetMetadata<TakesIdempotencyKey>() is null)
            return next(http);
        var used = endpoint.GetOrderedMetadata<IParameterBindingMetadata>().SelectMany(parameter => QueryNames(parameter.ParameterInfo))
            .Except(http.Request.RouteValues.Keys, StringComparer.OrdinalIgnoreCase);
        var unused = http.Request.Query.Keys.Except(used, StringComparer.OrdinalIgnoreCase).ToList();
        if (unused.Find(name => string.Concat(name.Where(char.IsLetter)).Equals("dryRun", StringComparison.OrdinalIgnoreCase)
            && http.Request.Query[name].ToString().ToUpperInvariant() is not ("FALSE" or "0")) is not null
            && endpoint.GetMetadata<ChangesNothing>() is null)
        {
            var advice = used.Contains("dryRun", StringComparer.OrdinalIgnoreCase) ? "Write dryRun=true." : "This route has no dry run.";
            return Problems.Invalid($"Nothing was changed. {advice}", "/dryRun", "unknown-parameter").ExecuteAsync(http);
        }

        if (unused.Count > 0)
            http.Response.Headers[Header] = string.Join(", ", unused.Take(MostNamed).Select(Printable));
        return next(http);
    }

    private static IEnumerable<string> QueryNames(ParameterInfo parameter) => parameter.IsDefined(typeof(AsParametersAttribute), false)
        ? parameter.ParameterType.GetConstructors().SelectMany(constructor => constructor.GetParameters()).SelectMany(QueryNames)
        : parameter.ParameterType.IsValueType || parameter.ParameterType == typeof(string) ? [parameter.Name!] : [];

    private static string Printable(string name) =>
        string.Concat(name.Take(LongestName).Select(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_' ? c : '?'));
}
