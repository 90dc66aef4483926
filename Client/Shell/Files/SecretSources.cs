using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Shell.Files;

/// <summary>Reads the secret that a topology file refers to.</summary>
internal static class SecretSources
{
    private const int MostBytes = 64 * 1024;

    /// <param name="topology">The path of the file with the reference.</param>
    public static string Read(SecretReference reference, string topology)
    {
        var name = reference.Name;
        if (name.Any(char.IsControl))
            throw new CliException(ExitCode.Invalid, $"{reference.Source} has a control character. Remove it.");
        if (reference.Source == SecretReference.FromEnv)
            return FromEnvironment(name);

        var path = Path.Combine(Path.GetDirectoryName(Path.GetFullPath(topology))!, name);
        var text = LocalFiles.ReadValue(path, MostBytes);
        if (text.Length == 0)
            throw new CliException(ExitCode.Invalid, $"{path} is empty. Write the secret into it.");
        // Nobody sees such blanks, and to drop them would change a secret that has them.
        if (text.AsSpan().Trim().Length < text.Length)
            throw new CliException(ExitCode.Invalid, $"{path} has blanks around its secret. Remove them, or use fromEnv to keep them.");
        return text;
    }

    private static string FromEnvironment(string name)
    {
        // A pipeline gives a job an empty variable in place of a secret that the job may not see.
        if (Environment.GetEnvironmentVariable(name) is not [_, ..] value)
            throw new CliException(ExitCode.Invalid, $"The environment variable {name} is unset or empty. Export the secret in it.");
        // The runtime has decoded the variable, and put U+FFFD for what is not UTF-8.
        if (value.Contains('\uFFFD', StringComparison.Ordinal))
            throw new CliException(ExitCode.Invalid, $"The environment variable {name} is not UTF-8. Convert its source with iconv.");
        return value;
    }
}
