using System.Text.RegularExpressions;
using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Formats.Common.Shell;

namespace ClusterPortal.Shared.Formats.Ipvsadm.Scripts;

/// <summary>The virtual services that a script declares on start. Its other branches, such as restart, often repeat them.</summary>
internal sealed partial class StartedServices(ShellVariables variables)
{
    private readonly HashSet<string> _services = new(StringComparer.Ordinal);

    /// <param name="words">The arguments of a call that adds a service or a real server.</param>
    public void Add(IEnumerable<Token> words) => _services.UnionWith(NamedIn(string.Join(' ', words.Select(word => word.Text))));

    /// <summary>Whether a line that was not reached names services, and only those. Its variables have the values of the start.</summary>
    public bool AreRepeatedBy(string line)
    {
        var expanded = Variable().Replace(line, found => variables.Peek(found.Groups["name"].Value) ?? ShellVariables.Unknown);
        var named = NamedIn(expanded.Replace("\"", "", StringComparison.Ordinal).Replace("'", "", StringComparison.Ordinal));
        return named.Count > 0 && named.TrueForAll(_services.Contains);
    }

    private static List<string> NamedIn(string text) =>
        [.. Service().Matches(text).Select(found => $"{found.Groups["protocol"].Value} {found.Groups["address"].Value}")];

    [GeneratedRegex(@"\$(?:\{(?<name>\w+)\}|(?<name>\w+))", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 1000)]
    private static partial Regex Variable();

    [GeneratedRegex(@"(?:^|\s)(?:-A?(?<protocol>[tuf])|--(?<protocol>[tuf])(?:cp|dp|wmark)-service)\s+(?<address>[^\s;&|]+)",
        RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 1000)]
    private static partial Regex Service();
}
