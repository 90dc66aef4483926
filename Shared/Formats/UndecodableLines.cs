using System.Text.RegularExpressions;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats;

/// <summary>After the readers, which know where the comments are: anywhere else, bytes that are not UTF-8 are an error.</summary>
internal static partial class UndecodableLines
{
    /// <summary>Up to the first word that begins with # outside quotes.</summary>
    [GeneratedRegex("""^(?>"[^"]*"?|'[^']*'?|(?<=\S)#|[^#"']+)*""", RegexOptions.ExplicitCapture, 10_000)]
    private static partial Regex BeforeComment { get; }

    public static void Refuse(IEnumerable<SourceLine> lines, ClusterTopology topology)
    {
        var damaged = lines.Where(line => line.Text.Contains(SourceFile.Replacement, StringComparison.Ordinal)).ToList();
        if (damaged.Count == 0)
            return;
        var refused = damaged.FindAll(line => WithoutComments(line).Contains(SourceFile.Replacement, StringComparison.Ordinal));
        // A # that looks like a comment on its own line can be within a quoted value of several lines.
        if (refused.Count == 0 && CanonicalJson.Write(topology).Contains(SourceFile.Replacement, StringComparison.Ordinal))
            refused = damaged.FindAll(line => line is { Said: true, CommentAt: null });
        foreach (var line in refused)
        {
            var inValue = WithoutComments(line).IndexOf(SourceFile.Replacement, StringComparison.Ordinal);
            line.Retract(ImportOutcome.Error); // the readers have spoken of a garbled value
            line.Error(Math.Max(inValue, 0) + 1, InputText.NotUtf8);
        }
    }

    private static string WithoutComments(SourceLine line) => line switch
    {
        { WithoutXmlComments: { } xml } => xml,
        { IsComment: true } => "",
        { CommentAt: { } column } => line.Clean[..Math.Min(column - 1, line.Clean.Length)],
        _ => BeforeComment.Match(line.Clean).Value,
    };
}
