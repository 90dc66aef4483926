using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Shell.Portal;

[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web, AllowOutOfOrderMetadataProperties = true, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(Login))]
[JsonSerializable(typeof(Problem))]
[JsonSerializable(typeof(ClusterStatus))]
[JsonSerializable(typeof(ClusterOperation))]
[JsonSerializable(typeof(ClusterEvent))]
[JsonSerializable(typeof(ClusterAlerts))]
[JsonSerializable(typeof(ClusterAvailability))]
[JsonSerializable(typeof(IncidentPage))]
[JsonSerializable(typeof(ConnectionList))]
[JsonSerializable(typeof(TopologyPlan))]
[JsonSerializable(typeof(TopologyChange))]
[JsonSerializable(typeof(ExportedFile))]
[JsonSerializable(typeof(Impact))]
[JsonSerializable(typeof(ImportRequest))]
[JsonSerializable(typeof(ImportReport))]
[JsonSerializable(typeof(CollectRequest))]
[JsonSerializable(typeof(DrillPlan))]
[JsonSerializable(typeof(WhatIfQuestion))]
[JsonSerializable(typeof(WhatIfAnswer))]
[JsonSerializable(typeof(Verdict))]
internal sealed partial class CliJson : JsonSerializerContext
{
    /// <summary>Reads a part of an answer. Answers stay JSON until then, so that -o json also shows what a newer portal adds.</summary>
    public static T Read<T>(JsonNode? node) =>
        (T?)node.Deserialize(Default.GetTypeInfo(typeof(T))!) ?? throw new JsonException($"A {typeof(T).Name} is missing.");

    public static JsonNode Write<T>(T value) => JsonSerializer.SerializeToNode(value, Default.GetTypeInfo(typeof(T))!)!;
}

/// <summary>The members of an RFC 9457 problem that the portal fills in.</summary>
internal sealed record Problem(
    string? Title, string? Detail, IReadOnlyList<ValidationProblem>? Errors, IReadOnlyList<TopologyChange>? Changes,
    IReadOnlyList<Impact>? Impacts, string? Type);
