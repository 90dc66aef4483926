namespace ClusterPortal.Agent.Host.Resources.Databases;

/// <summary>
/// Sees whether a server gets on with its recovery. It answers no query meanwhile, so this watches the processes that do the work.
/// </summary>
internal sealed class PostgresRecovery(PostgresServer server)
{
    /// <summary>Between two looks. A server that waits for more log reads a few pages again at each attempt.</summary>
    private const ulong LeastBytes = 64 * 1024;

    private readonly HashSet<string> _seenFiles = new(StringComparer.Ordinal);
    private readonly Dictionary<int, ulong> _bytes = [];

    /// <summary>Once the server is up, its processes follow a primary, and that says nothing about its start.</summary>
    public bool HasProgressedInStart() => server.Processes.AreStarting && HasProgressed();

    /// <summary>The startup process ends with the promotion.</summary>
    public bool HasProgressedInPromotion() => server.Processes.Titled("startup") is not [] && HasProgressed();

    /// <summary>Since the previous call, they have moved data, or opened a further file, as they do to flush the data directory.</summary>
    public bool HasProgressed()
    {
        var hasProgressed = false;
        foreach (var process in server.Processes.Titled("startup", "checkpointer"))
        {
            var files = new ProcessFiles(process);
            var bytes = files.BytesMoved();
            hasProgressed |= bytes >= _bytes.GetValueOrDefault(process) + LeastBytes;
            _bytes[process] = bytes;
            foreach (var file in files.OpenPaths())
                hasProgressed |= _seenFiles.Add(file);
        }

        return hasProgressed;
    }
}
