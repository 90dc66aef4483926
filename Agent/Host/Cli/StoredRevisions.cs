using System.Text.Json.Nodes;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Operations.Editing;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Portal;
using ClusterPortal.Client.Shell.Verbs;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Cli;

/// <summary>Reads the revisions on this node's disk, which needs no running agent.</summary>
internal static class StoredRevisions
{
    public static ClusterTopology Newest(StateDirectory state) => CanonicalJson.ReadStored(Current(state).Document);

    /// <summary>The newest one, without its secrets.</summary>
    public static JsonObject Topology(StateDirectory state) =>
        JsonNode.Parse(CanonicalJson.Write(Secrets.Hide(Newest(state))))!.AsObject();

    /// <param name="number">Null: the newest.</param>
    public static (ClusterTopology Topology, ExportStamp Stamp) Export(StateDirectory state, long? number, bool isJson)
    {
        var current = Current(state);
        var newest = CanonicalJson.ReadStored(current.Document);
        var shown = number is { } earlier ? Find(state, earlier) ?? throw Missing(state, earlier) : newest;
        var hidden = Secrets.Hide(shown, newest);
        var stamp = AppliedFile.ContentOf(hidden);
        // Whoever asks for an earlier revision means to go back, so only the changes from now on count against that file.
        if (number is not null && state.Standalone.HasKey)
            NodeChanges.BasesOf(state, current).Exported(stamp, ExportStamp.Of(current.Number, current.Hash));
        if (isJson && state.Standalone.HasKey)
            NodeChanges.BasesOf(state, current).ExportedAsJson(stamp);
        return (hidden, stamp);
    }

    public static JsonArray ExportFiles(StateDirectory state, string format, long? number) =>
        [.. ExportFormats.Writers[format](Export(state, number, isJson: format == "json").Topology).Select(CliJson.Write)];

    public static KnownRows Revisions(StateDirectory state, int limit)
    {
        var held = state.Standalone.Earlier().Prepend(Current(state)).DistinctBy(revision => revision.Number);
        var rows = new JsonArray([.. held.Take(limit).Select(RowOf)]);
        return new(rows, state.ReadIdentity()?.Portal is { } portal ? [$"The portal {portal} has the earlier revisions."] : []);

        JsonNode RowOf(RevisionEnvelope revision)
        {
            var changes = ChangesOf(state, revision.Number);
            return new JsonObject
            {
                ["number"] = revision.Number,
                ["hash"] = revision.Hash,
                ["changes"] = changes?.Count,
                ["paths"] = new JsonArray([.. (changes ?? []).Select(change => JsonValue.Create(change.Pointer))]),
            };
        }
    }

    public static JsonArray Changes(StateDirectory state, long number)
    {
        var changes = ChangesOf(state, number) ?? throw Missing(state, Find(state, number) is null ? number : number - 1);
        return [.. changes.Select(CliJson.Write)];
    }

    public static ClusterTopology? Find(StateDirectory state, long number) =>
        (state.ReadRevision() is { } current && current.Number == number ? current : state.Standalone.Find(number)) is { } found
            ? CanonicalJson.ReadStored(found.Document) : null;

    public static AgentException Missing(StateDirectory state, long number)
    {
        var held = state.Standalone.Numbers().Append(Current(state).Number);
        return new($"This node has no revision {number}. It has {string.Join(", ", held)}.", (int)ExitCode.NotFound);
    }

    /// <summary>Null: this node lacks the revision, or the one before it. The first has none before it, and so no changes.</summary>
    private static List<TopologyChange>? ChangesOf(StateDirectory state, long number) =>
        Find(state, Math.Max(number - 1, 1)) is { } before && Find(state, number) is { } after
            ? [.. TopologyDiff.Compute(before, after)]
            : null;

    private static RevisionEnvelope Current(StateDirectory state) => state.ReadRevision() ?? throw AgentStart.NotEnrolled(state);
}
