using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Formats;

/// <summary>The limits of one import, the same on every way in. They are checked before any file is decoded.</summary>
public static class ImportLimits
{
    public const int MaxFiles = 512;

    /// <summary>Of all files together.</summary>
    public const int MaxBytes = 32 * 1024 * 1024;

    /// <summary>Of all files together. The report has an entry for each line.</summary>
    public const int MaxLines = 1_000_000;

    public const int MaxAnswers = 1_000;

    /// <summary>Every line of the report repeats its file's name.</summary>
    private const int LongestName = 255;

    private const int LongestAnswer = 4_096;

    /// <summary>The first reason why the request is not read at all; null if there is none.</summary>
    public static ValidationProblem? Check(ImportRequest request)
    {
        if (request.Files is not { Count: > 0 })
            return ValidationProblem.Of("/files", "missing", $"Name at least one file.");
        if (request.Files.Count > MaxFiles)
            return ValidationProblem.Of("/files", "too-many", $"At most {MaxFiles} files are read at once.");
        foreach (var (i, file) in request.Files.Index())
        {
            if (file is not { Name: not null, Content: not null })
                return ValidationProblem.Of($"/files/{i}", "missing", $"A file has a name and a content (base64).");
            if (file.Name.Length > LongestName)
                return ValidationProblem.Of($"/files/{i}", "too-long", $"A file's name has at most {LongestName} characters.");
        }
        if (request.Files.Sum(f => (long)f.Content.Length) > MaxBytes)
            return ValidationProblem.Of("/files", "too-long", $"At most {MaxBytes} bytes are read at once.");
        if (request.Files.Sum(f => Math.Max(f.Content.AsSpan().Count((byte)'\n'), f.Content.AsSpan().Count((byte)'\r'))) > MaxLines)
            return ValidationProblem.Of("/files", "too-long", $"At most {MaxLines} lines are read at once.");
        if (request.Answers is not { Count: <= MaxAnswers }
            || request.Answers.Any(a => a.Key.Length > LongestName || a.Value?.Length > LongestAnswer))
            return ValidationProblem.Of("/answers", "too-long",
                $"answers is an object with at most {MaxAnswers} texts of {LongestAnswer} characters.");
        return request.Voters is null || request.Voters.Any(v => v is not { Name: not null, Address: not null })
            ? ValidationProblem.Of("/voters", "missing", $"A voter has a name and an address.")
            : null;
    }
}
