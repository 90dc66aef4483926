using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Topology;

/// <summary>Keeps a list of problems short, however large the document that has them.</summary>
public static class ProblemLimits
{
    /// <summary>The most problems in one list.</summary>
    public const int Most = 100;

    private const int LongestText = 1_000;

    /// <summary>The first problems in their order. Warnings make room for errors, so what forbids a document is never cut off.</summary>
    public static IReadOnlyList<ValidationProblem> First(IEnumerable<ValidationProblem> problems) =>
        [.. problems.Index().OrderBy(p => p.Item.Severity != "error").Take(Most).OrderBy(p => p.Index).Select(p => Shortened(p.Item))];

    /// <summary>Messages and pointers quote the document, where one name may have megabytes.</summary>
    public static string Shortened(string text)
    {
        return Shortened(text, LongestText);
    }

    public static string Shortened(string text, int longest) => text.Length <= longest ? text : Cut(text, longest) + "…";

    /// <summary>The start of a text, without half a surrogate pair, which has no UTF-8 form.</summary>
    internal static string Cut(string text, int longest)
    {
        if (text.Length <= longest)
            return text;
        return text[..(char.IsHighSurrogate(text[longest - 1]) ? longest - 1 : longest)];
    }

    public static ValidationProblem Shortened(ValidationProblem problem) =>
        problem.Message.Length <= LongestText && problem.Pointer.Length <= LongestText
            ? problem
            : ValidationProblem.Of(Shortened(problem.Pointer), problem.Code, $"{Shortened(problem.Message)}", problem.Severity);
}
