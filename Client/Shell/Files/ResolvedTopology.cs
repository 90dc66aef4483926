using System.Globalization;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Shell.Files;

/// <summary>A topology file as JSON, with values in place of its secret references.</summary>
/// <param name="Json">Of no use if there are problems.</param>
internal sealed record ResolvedTopology(string Json, bool HasSecrets, IReadOnlyList<ValidationProblem> Problems)
{
    private const int MostSecrets = 10_000;

    private static readonly JsonSerializerOptions Unescaped = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>Reads no secret. A URL is valid wherever one can stand.</summary>
    public static ResolvedTopology WithPlaceholders(TopologyFile file) => Of(file, _ => "https://placeholder.invalid/value");

    public static ResolvedTopology WithSecrets(TopologyFile file) => WithPlaceholders(file) switch
    {
        { HasSecrets: true, Problems: [] } => Of(file, reference => SecretSources.Read(reference, file.Path)),
        var other => other,
    };

    private static ResolvedTopology Of(TopologyFile file, Func<SecretReference, string> read)
    {
        var json = file.Text;
        (IReadOnlyList<SecretReference> Found, IReadOnlyList<ValidationProblem> Problems) search;
        try
        {
            json = file.IsJson ? json : file.YamlAsJson;
            search = SecretReference.In(JsonElement.Parse(json));
        }
        catch (FormatException e)
        {
            return new(json, HasSecrets: false, [new("", "not-yaml", e.Message)]);
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            return new(json, HasSecrets: false, CanonicalJson.Parse(json).Problems);
        }

        return search switch
        {
            ({ Count: > MostSecrets }, _) => Refused("", $"The file has more than {MostSecrets} secret references. Split the cluster."),
            ([_, ..], []) => Fill(json, search.Found, read),
            _ => new(json, search.Found.Count > 0, search.Problems),
        };
    }

    private static ResolvedTopology Fill(string json, IReadOnlyList<SecretReference> references, Func<SecretReference, string> read)
    {
        var (document, length) = (JsonNode.Parse(json)!, 0);
        // A pipe can be read only once.
        var values = new Dictionary<(string, string), string>();
        foreach (var reference in references)
        {
            try
            {
                if (!values.TryGetValue((reference.Source, reference.Name), out var value))
                    values[(reference.Source, reference.Name)] = value = read(reference);
                if ((length += value.Length) > CanonicalJson.MaxLength)
                    return Refused(reference.Place,
                        $"The secrets have more than {CanonicalJson.MaxLength} characters. Check their files.");
                Replace(At(document, reference.Place)!, value);
            }
            catch (CliException e)
            {
                return Refused(reference.Place, e.Message);
            }
        }

        json = document.ToJsonString(Unescaped);
        var (topology, problems) = CanonicalJson.Parse(json);
        return new(json, HasSecrets: true, topology is null ? problems : Exposed(topology, references));
    }

    private static List<ValidationProblem> Exposed(ClusterTopology topology, IReadOnlyList<SecretReference> references)
    {
        var shown = JsonNode.Parse(CanonicalJson.Write(Secrets.Hide(topology)));
        return
        [
            .. references.Select(reference => reference.Place)
                .Where(place => $"{At(shown, place)}" != TopologyDiff.Blot)
                .Where(place => !place.StartsWith("/alerts/webhooks/", StringComparison.Ordinal))
                .Select(place => new ValidationProblem(place, "secret-reference", "This field is not a secret, so plans and the dashboard "
                    + "would show its value. Write the value itself, or list a parameter in secretParameters.")),
        ];
    }

    private static ResolvedTopology Refused(string place, string why) => new("", HasSecrets: true, [new(place, "secret-reference", why)]);

    private static JsonNode? At(JsonNode? root, string pointer) => pointer.Split('/').Skip(1).Aggregate(root, (node, step) =>
        node is JsonArray list ? list[int.Parse(step, CultureInfo.InvariantCulture)]
        : node?[step.Replace("~1", "/", StringComparison.Ordinal).Replace("~0", "~", StringComparison.Ordinal)]);

    private static void Replace(JsonNode reference, string value)
    {
        if (reference.Parent is JsonArray list)
            list[reference.GetElementIndex()] = value;
        else
            reference.Parent![reference.GetPropertyName()] = value;
    }
}
