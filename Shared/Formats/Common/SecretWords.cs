namespace ClusterPortal.Shared.Formats.Common;

/// <summary>Finds secrets by the words before them, for lines that no reader understands: comments, mistakes, shell commands.</summary>
internal static class SecretWords
{
    private static readonly string[] Assigned = ["pass", "pwd", "secret", "apikey", "api_key", "_token", "community"];

    /// <summary>Where the secret part of the line begins; it reaches to the line's end. Null: there is none.</summary>
    public static int? Start(string line)
    {
        var words = Token.Split(line.Replace('#', ' ').Replace('!', ' '));
        for (var i = 0; i < words.Count; i++)
        {
            var word = words[i].Text;
            var equals = word.IndexOf('=', StringComparison.Ordinal);
            var name = equals < 0 ? word : word[..equals];
            var isSecret = Array.Exists(Assigned, a => name.Contains(a, StringComparison.OrdinalIgnoreCase));
            if (isSecret && equals >= 0)
                return words[i].Column + equals;
            if (i + 1 < words.Count && Precedes(words, i, isSecret))
                return words[i].Column + word.Length;
        }
        return null;
    }

    private static bool Precedes(List<Token> words, int at, bool isSecret) => words[at].Text.ToLowerInvariant() switch
    {
        "stonith_host" => true,
        "md5" or "sha1" => at > 0 && words[at - 1].Text.All(char.IsAsciiDigit),
        var word =>
            isSecret && (words[at + 1].Text.StartsWith('=') || word.StartsWith("auth", StringComparison.Ordinal) || word.StartsWith('-')
            || (at == 0 && words.Count == 2)),
    };
}
