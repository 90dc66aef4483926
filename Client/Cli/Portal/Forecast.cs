using System.Text.Json.Nodes;
using ClusterPortal.Client.Cli.Errors;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Cli.Portal;

/// <summary>The portal's plan of a change or an action.</summary>
internal sealed record Forecast(JsonNode Json, TopologyPlan Plan)
{
    /// <value>False for a portal before 0.3.0, whose plan says only which groups move.</value>
    public bool HasImpacts => Json["impacts"] is not null;

    /// <value>The lines of a reason to ask other than impacts, such as changes by others that would be undone.</value>
    public IReadOnlyList<string> Objections { get; init; } = [];

    public static Forecast Of(JsonNode json)
    {
        // The generated reader leaves an absent list null.
        var plan = CliJson.Read<TopologyPlan>(json);
        plan = json["latentImpacts"] is null ? plan with { LatentImpacts = [] } : plan;
        return new(json, json["impacts"] is null ? plan with { Impacts = [], Caveats = [] } : plan);
    }

    public static CliException TooOld(string option, string version = "0.3.0") =>
        new(ExitCode.Failed, $"Nothing was changed: {option} needs a portal of version {version} or later. Upgrade it, or omit the option.");
}
