namespace ClusterPortal.Shared.Topology;

/// <summary>What the agent does, and the shell command with which an administrator would do the same.</summary>
public sealed record ManualStep(string Action, string Command)
{
    public ManualStep(string action, IEnumerable<string> words)
        : this(action, Line(words))
    {
    }

    /// <summary>Quoted so that a shell passes each word on unchanged.</summary>
    internal static string Line(IEnumerable<string> words) => string.Join(' ', words.Select(word =>
        word.Length > 0 && word.All(c => char.IsAsciiLetterOrDigit(c) || "-_./:=,+@%".Contains(c, StringComparison.Ordinal))
            ? word
            : $"'{word.Replace("'", @"'\''", StringComparison.Ordinal)}'"));
}
