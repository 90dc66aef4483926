namespace ClusterPortal.Shared.Formats.Common;

/// <summary>Recipients of alerts. The predecessors mailed through the node, which also knew local accounts such as root.</summary>
internal static class ImportedMail
{
    public static List<string> Recipients(string list, SourceLine line, int column)
    {
        var all = list.Split([',', ' ', ';'], StringSplitOptions.RemoveEmptyEntries).Select(a => a.Trim('<', '>', '"', '\'')).ToList();
        var valid = all.FindAll(a => a.Split('@') is [{ Length: > 0 }, { Length: > 0 }]
            && !a.Any(c => char.IsWhiteSpace(c) || char.IsControl(c) || c is '<' or '>'));
        foreach (var local in all.Except(valid, StringComparer.Ordinal))
            line.Warning(column, $"{local} gets no alerts: the portal sends them, and needs a full email address.");
        if (valid.Count > 0 || all.Count == 0)
            line.Translated($"The cluster's alerts go to {string.Join(", ", valid)}.");
        return valid;
    }
}
