using System.Diagnostics;

namespace ClusterPortal.Tests.Support;

/// <summary>
/// Runs a program that must succeed, and returns its output. Any other end throws an <see cref="InvalidOperationException"/>.
/// </summary>
public static class Tool
{
    /// <summary>ip(8) looks at every namespace to name a link's peer. It prints this for one that another test has half made.</summary>
    private const string AboutOtherNamespace = "Error: Peer netns reference is invalid.\n";

    public static string Run(string program, params IReadOnlyList<string> arguments) => Feed("", program, arguments);

    /// <param name="input">For its standard input.</param>
    public static string Feed(string input, string program, params IReadOnlyList<string> arguments)
    {
        using var process = Process.Start(new ProcessStartInfo(program, arguments)
        {
            UseShellExecute = false,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
        // Not on the thread pool, which tests that block can exhaust.
        var (output, errors) = (ReadOnOwnThread(process.StandardOutput), ReadOnOwnThread(process.StandardError));
        process.StandardInput.Write(input);
        process.StandardInput.Close();
        var call = $"{program} {string.Join(' ', arguments)} {input}".TrimEnd();
        if (!process.WaitForExit(Wait.Patience) || !Task.WaitAll([output, errors], Wait.Patience))
        {
            process.Kill(entireProcessTree: true);
            throw new InvalidOperationException($"{call} has not ended after {Wait.Patience.TotalSeconds} s");
        }

        return process.ExitCode == 0 ? output.Result : throw new InvalidOperationException($"{call}: {errors.Result}{output.Result}");
    }

    /// <summary>A shell line in a network namespace. Its errors are part of its output.</summary>
    /// <param name="wrapper">Words before the shell.</param>
    public static string InNamespace(string space, string line, params IReadOnlyList<string> wrapper) =>
        Run("ip", ["netns", "exec", space, .. wrapper, "sh", "-ec", "exec 2>&1; " + line])
            .Replace(AboutOtherNamespace, "", StringComparison.Ordinal);

    /// <summary>Commands of ip(8) in one process, which matters where starting one is slow.</summary>
    /// <param name="space">Null: the caller's network namespace.</param>
    public static void Ip(string? space, params IEnumerable<string> lines) =>
        Feed(string.Join('\n', lines) + "\n", "ip", space is null ? ["-batch", "-"] : ["-n", space, "-batch", "-"]);

    /// <param name="signal">For example TERM.</param>
    public static void Signal(Process process, string signal) => Run("sh", "-c", $"kill -{signal} {process.Id}");

    private static Task<string> ReadOnOwnThread(StreamReader reader) =>
        Task.Factory.StartNew(reader.ReadToEnd, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
}
