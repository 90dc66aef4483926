using System.Diagnostics;
using System.Runtime.CompilerServices;
using Xunit.Sdk;

namespace ClusterPortal.Server.Tests.Contract;

/// <summary>The OpenAPI linter, with the rules in build/openapi.</summary>
public static class Spectral
{
    private static readonly string Folder = FindFolder();
    private static readonly string Program = Path.Combine(Folder, "node_modules", ".bin", "spectral");

    public static bool IsThere => File.Exists(Program);

    /// <summary>What it finds fault with, down to hints; nothing: all is well.</summary>
    public static async Task<string> LintAsync(string document)
    {
        var file = Path.GetTempFileName();
        await File.WriteAllTextAsync(file, document);
        using var process = Process.Start(new ProcessStartInfo(Program, ["lint", "--quiet", "--ruleset", Path.Combine(Folder, "rules.yaml"), "--fail-severity", "hint", file]) { RedirectStandardOutput = true, RedirectStandardError = true, UseShellExecute = false })!;
        var (said, error) = (process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
        await process.WaitForExitAsync().WaitAsync(TimeSpan.FromMinutes(5));
        File.Delete(file);
        return process.ExitCode == 0 ? "" : await said + await error;
    }

    private static string FindFolder([CallerFilePath] string path = "") =>
        Path.GetFullPath(Path.Combine(path, "../../../../build/openapi"));
}

/// <summary>Shown as skipped where the linter is not installed.</summary>
[TraitDiscoverer(ExtendedSuiteDiscoverer.Name, ExtendedSuiteDiscoverer.Assembly)]
public sealed class SpectralFactAttribute : FactAttribute, ITraitAttribute
{
    public SpectralFactAttribute()
    {
        if (!Spectral.IsThere)
            Skip = "needs Spectral (./portal test extended installs it)";
    }
}
