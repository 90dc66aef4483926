namespace ClusterPortal.Agent.Host.Platform.Storage;

/// <summary>Installs a script that the agent provides to other programs, under several names.</summary>
internal static class ScriptFiles
{
    private static readonly Lock Installing = new();

    /// <summary>Writes only what differs, so a full disk does not keep an installed tool from working.</summary>
    public static void Install(string folder, IEnumerable<string> names, string script)
    {
        using var installing = Installing.EnterScope();
        Directory.CreateDirectory(folder);
        foreach (var path in names.Select(name => Path.Combine(folder, name)))
        {
            try
            {
                if (AtomicFile.ReadText(path) != script)
                    AtomicFile.Write(path, System.Text.Encoding.UTF8.GetBytes(script));
            }
            catch (IOException) when (File.Exists(path))
            {
                // After an upgrade on a full disk, the earlier release's tool serves until there is room.
            }

            if (OperatingSystem.IsLinux() && !File.GetUnixFileMode(path).HasFlag(UnixFileMode.UserExecute))
                File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        }
    }
}
