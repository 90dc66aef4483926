using System.Text.RegularExpressions;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats.Common;

namespace ClusterPortal.Shared.Formats;

/// <summary>Refuses text from a terminal that cannot be read whole, because the cluster would silently lack a part.</summary>
internal static partial class IncompletePastes
{
    public static void Refuse(IReadOnlyList<SourceFile> files)
    {
        foreach (var file in files.Where(file => file is { IsRefused: false, Kind: not FormatKind.Crm }))
            RefuseCrmSession(file);
        foreach (var file in files.Where(IsConfiguration))
            RefuseFirstPages(file);
        foreach (var file in files.Where(IsConfiguration))
            RefuseDenied(file, files);
    }

    private static bool IsConfiguration(SourceFile file) =>
        file is { IsRefused: false, Kind: not (FormatKind.Unknown or FormatKind.Script) };

    /// <summary>Another reader would skip the session's commands.</summary>
    private static void RefuseCrmSession(SourceFile file)
    {
        if (file.Lines.FirstOrDefault(line => CrmCommand().IsMatch(line.Clean)) is not { } command)
            return;
        file.Refuse(ImportOutcome.Error,
            $"This crm session cannot be read whole. Import the output of \"cibadmin -Q\" or \"crm configure show\" instead.",
            command.Number);
    }

    private static void RefuseFirstPages(SourceFile file)
    {
        if (LastText(file) is not { } last || !PagerPrompt().IsMatch(last.Clean))
            return;
        file.Refuse(ImportOutcome.Error,
            $"The text ends at a pager's prompt, so the rest is missing. Import the file itself, or print it with \"cat\".", last.Number);
    }

    private static void RefuseDenied(SourceFile file, IReadOnlyList<SourceFile> files)
    {
        if (LastText(file) is not { } last || !PermissionDenied().IsMatch(last.Clean))
            return;
        var isShownAgain = files.Any(other => other != file && other.Name == file.Name && !other.IsRefused);
        file.Refuse(isShownAgain ? ImportOutcome.Ignored : ImportOutcome.Error,
            $"This command was not allowed to read {file.Name}. The import needs that file as root reads it.", last.Number);
    }

    private static SourceLine? LastText(SourceFile file) => file.Lines.LastOrDefault(line => !string.IsNullOrWhiteSpace(line.Clean));

    /// <summary>A prompt of the crm shell with a command that may change the configuration.</summary>
    [GeneratedRegex(@"^\s*crm\([^)]{0,80}\)[\w ]{0,40}#\s*(?!(show|status|verify|commit|exit|quit|bye|cd|up|end)\b)\w",
        RegexOptions.ExplicitCapture, 10_000)]
    private static partial Regex CrmCommand();

    /// <summary>What more and less -M show below any page but the last.</summary>
    [GeneratedRegex(@"^\s*(--More--(\(\d\d?%\))?|([\w./-]{1,200} )?lines \d+-\d+(/\d+)?( \d\d?%)?)\s*$",
        RegexOptions.ExplicitCapture, 10_000)]
    private static partial Regex PagerPrompt();

    [GeneratedRegex(@"^(cat|more|head|tail|e?grep): .{1,300}: Permission denied\s*$", RegexOptions.ExplicitCapture, 10_000)]
    private static partial Regex PermissionDenied();
}
