using System.Text;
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
        // A pipeline gives a job an empty variable in place of a secret that the job may not see.
        if (reference.Source == SecretReference.FromEnv)
        {
            return Environment.GetEnvironmentVariable(name) is [_, ..] value ? value
                : throw new CliException(ExitCode.Invalid, $"The environment variable {name} is unset or empty. Export the secret in it.");
        }

        var path = Path.Combine(Path.GetDirectoryName(Path.GetFullPath(topology))!, name);
        var bytes = LocalFiles.Read(path, MostBytes);
        var text = Encoding.UTF8.GetString(bytes).TrimStart('\uFEFF').TrimEnd('\r', '\n');
        return text.Length > 0 && System.Text.Unicode.Utf8.IsValid(bytes) ? text
            : throw new CliException(ExitCode.Invalid, $"{path} is empty or not UTF-8 text. Write the secret into it.");
    }
}
