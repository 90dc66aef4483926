using System.Text.Json;
using System.Text.RegularExpressions;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Api;

/// <summary>What the framework could not read of a request, in words for whoever sent it: its own name the types of this program.</summary>
internal static partial class Misunderstanding
{
    /// <summary>Null: the framework names no place.</summary>
    public static ValidationProblem? Of(BadHttpRequestException bad)
    {
        if (bad.InnerException is JsonException json)
            return Of(json);
        if (bad.Message.Contains("no body was provided", StringComparison.Ordinal))
            return new("", "required", "The request needs a body.");
        if (Parameter().Match(bad.Message) is not { Success: true } parameter)
            return null;
        var (name, given) = (parameter.Groups["name"].Value, parameter.Groups["given"]);
        return new("/" + name, given.Success ? "wrong-type" : "required", given.Success ? $"{name} cannot be \"{given.Value}\"." : $"{name} is needed.");
    }

    private static ValidationProblem Of(JsonException json)
    {
        var place = json.Path?.TrimStart('$').Replace('.', '/').Replace('[', '/').Replace("]", "", StringComparison.Ordinal) ?? "";
        if (json.Message == RequestLists.Rule)
            return new(place, "out-of-range", json.Message);
        if (json.InnerException is JsonException syntax)
            return new(place, "not-json", $"The body is not JSON: {syntax.Message}");
        if (Missing().Match(json.Message) is { Success: true } missing)
            return new($"{place}/{missing.Groups["name"].Value}", "required", $"{place}/{missing.Groups["name"].Value} is needed.");
        return json.Message.Contains("could not be mapped", StringComparison.Ordinal)
            ? new(place, "unknown-property", $"There is no {place}.")
            : new(place, "wrong-type", $"{(place.Length == 0 ? "The body" : place)} is not of the type that /swagger describes.");
    }

    [GeneratedRegex("^(Failed to bind|Required) parameter \"[^\"]* (?<name>\\w+)\"( from \"(?<given>.*)\")?", RegexOptions.ExplicitCapture, 1000)]
    private static partial Regex Parameter();

    [GeneratedRegex("missing required properties including: '(?<name>\\w+)'", RegexOptions.ExplicitCapture, 1000)]
    private static partial Regex Missing();
}
