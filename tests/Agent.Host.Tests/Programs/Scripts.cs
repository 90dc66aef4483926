namespace ClusterPortal.Agent.Host.Tests.Programs;

/// <summary>Programs that a test writes for itself.</summary>
internal static class Scripts
{
    /// <summary>A shell script that may be run; answers its path.</summary>
    public static string Script(this TemporaryFolder folder, string name, string text) =>
        ExecutableFile.Write(folder[name], "#!/bin/sh\n" + text + "\n");
}
