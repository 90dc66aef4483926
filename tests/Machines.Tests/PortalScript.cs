using System.Diagnostics;
using System.Runtime.CompilerServices;

namespace ClusterPortal.Machines.Tests;

/// <summary>Runs <c>./portal</c>, or another script of the repository, with some more environment variables.</summary>
internal sealed class PortalScript(params (string Name, string Value)[] environment)
{
    public static string Repository { get; } = Path.GetFullPath(Path.Combine(Source(), "../../.."));

    public string Script { get; init; } = "portal";

    public Process Start(params string[] arguments)
    {
        var start = new ProcessStartInfo(Path.Combine(Repository, Script), arguments)
        {
            UseShellExecute = false,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment = { ["MACHINES_LIFE"] = "1500" }, // the test runner's own limit
        };
        foreach (var (name, value) in environment)
            start.Environment[name] = value;
        var process = Process.Start(start)!;
        process.StandardInput.Close();
        return process;
    }

    public (int Code, string Output, string Errors) Run(params string[] arguments)
    {
        using var process = Start(arguments);
        var errors = process.StandardError.ReadToEndAsync();
        var output = process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        return (process.ExitCode, output.Trim(), errors.GetAwaiter().GetResult());
    }

    public string Must(params string[] arguments)
    {
        var (code, output, errors) = Run(arguments);
        Assert.True(code == 0, $"./{Script} {string.Join(' ', arguments)} ended with {code}:\n{output}\n{errors}");
        return output;
    }

    private static string Source([CallerFilePath] string path = "") => path;
}
