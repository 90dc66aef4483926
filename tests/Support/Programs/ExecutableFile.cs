namespace ClusterPortal.Tests.Support;

public static class ExecutableFile
{
    /// <summary>
    /// A child process writes the file. If this process had it open for writing, a fork by a parallel test would inherit the descriptor
    /// until its exec, and running the file in that moment would fail with "Text file busy".
    /// </summary>
    public static string Write(string path, string text)
    {
        Tool.Feed(text, "install", "-D", "-m", "0700", "/dev/stdin", path);
        return path;
    }
}
