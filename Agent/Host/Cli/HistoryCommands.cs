using System.CommandLine;
using System.Text.Json.Nodes;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Operations.Editing;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Client.Shell.Portal;
using ClusterPortal.Client.Shell.Verbs;
using ClusterPortal.Client.Shell.Views;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Cli;

/// <summary>The commands that read the revisions on this node's disk. They need no running agent.</summary>
internal static class HistoryCommands
{
    public static void Export(ParseResult parsed)
    {
        var (format, number) = (ExportVerb.FormatOf(parsed), parsed.GetValue(ExportVerb.Revision));
        var (state, current) = Open(parsed);
        var newest = CanonicalJson.ReadStored(current.Document);
        var shown = number is { } earlier ? Find(state, earlier) ?? throw Missing(state, earlier) : newest;
        var hidden = Secrets.Hide(shown, newest);
        var stamp = AppliedFile.ContentOf(hidden);
        // Whoever asks for an earlier revision means to go back, so only the changes from now on count against that file.
        if (number is not null && state.Standalone.HasKey)
            NodeChanges.BasesOf(state, current).Exported(stamp, ExportStamp.Of(current.Number, current.Hash));
        if (format == "json" && state.Standalone.HasKey)
            NodeChanges.BasesOf(state, current).ExportedAsJson(stamp);
        var files = format == "yaml"
            ? [new("topology.yaml", $"{stamp.Comment}\n{Yaml.FromJson(SparseJson.Write(hidden))}")]
            : ExportFormats.Writers[format](hidden);
        ExportVerb.Print(parsed, new([.. files.Select(CliJson.Write)]));
    }

    public static void PrintRevisions(ParseResult parsed, Printer printer)
    {
        var (state, current) = Open(parsed);
        var held = state.Standalone.Earlier().Prepend(current).DistinctBy(revision => revision.Number);
        var rows = new JsonArray([.. held.Take(parsed.GetValue(GetVerb.RevisionLimit) ?? GetVerb.UsualLimit).Select(RowOf)]);
        printer.Print(rows, () => new Listing("revision=number", "changes", "paths").Lines(rows));
        if (state.ReadIdentity()?.Portal is { } portal)
            Terminal.Note($"The portal {portal} has the earlier revisions.");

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

    public static void PrintDiff(ParseResult parsed, Printer printer)
    {
        var (state, number) = (Open(parsed).State, parsed.GetValue(GetVerb.Revision));
        var changes = ChangesOf(state, number) ?? throw Missing(state, Find(state, number) is null ? number : number - 1);
        GetVerb.PrintDiff(new JsonArray([.. changes.Select(CliJson.Write)]), printer);
    }

    public static ClusterTopology? Find(StateDirectory state, long number) =>
        (state.ReadRevision() is { } current && current.Number == number ? current : state.Standalone.Find(number)) is { } found
            ? CanonicalJson.ReadStored(found.Document) : null;

    public static AgentException Missing(StateDirectory state, long number) => new($"This node has no revision {number}. It has "
        + $"{string.Join(", ", state.Standalone.Numbers().Append(state.ReadRevision()?.Number ?? 0))}.");

    /// <summary>Null: this node lacks the revision, or the one before it.</summary>
    private static List<TopologyChange>? ChangesOf(StateDirectory state, long number) =>
        Find(state, number - 1) is { } before && Find(state, number) is { } after ? [.. TopologyDiff.Compute(before, after)] : null;

    private static (StateDirectory State, RevisionEnvelope Current) Open(ParseResult parsed)
    {
        var state = StateDirectory.Open(parsed.GetRequiredValue(Flags.StateDirectory));
        return (state, state.ReadRevision() ?? throw AgentStart.NotEnrolled(state));
    }
}
