namespace ClusterPortal.Client.Shell.Views;

/// <summary>A line of <c>status</c>. Its label lets people and grep pick it out.</summary>
internal sealed record StatusLine(string Label, string Text)
{
    private const int LabelWidth = 12;

    /// <summary>The first lines of a long list, and where to find the rest.</summary>
    /// <param name="command">The arguments of the command that lists all.</param>
    public static IEnumerable<StatusLine> AtMost(int most, IReadOnlyList<StatusLine> lines, string command) => lines.Count <= most
        ? lines
        : lines.Take(most).Append(new(lines[0].Label, $"and {lines.Count - most} more: clusterportal {command}"));

    /// <summary>The text may quote a program, whose output must not begin a line of its own.</summary>
    public override string ToString() => Label.PadRight(LabelWidth) + string.Concat(Text.Select(c => char.IsControl(c) ? ' ' : c));
}
