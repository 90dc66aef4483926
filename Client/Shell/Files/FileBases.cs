using System.Security.Cryptography;
using System.Text;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Shell.Files;

/// <summary>
/// Remembers which revision each of the user's files has last produced, so that their own changes are not taken for someone else's.
/// An export has no revision number, so exports are remembered too. Losing this record costs no more than a warning.
/// </summary>
/// <param name="record">The file that holds it.</param>
/// <param name="cluster">Identifies the cluster among those of all portals.</param>
internal sealed class FileBases(string record, string cluster)
{
    private const int MostEntries = 500;
    private const string Export = "-export";
    private const string JsonExport = "json" + Export;

    /// <summary>The revision that the file's author has last seen; null: unknown.</summary>
    public ExportStamp? Of(TopologyFile file) =>
        new[] { Find(KeyOf(file)), Find(file.Stamp + Export), ExportOf(file) }.MaxBy(stamp => stamp?.Revision);

    /// <summary>The export that the file began as, if any. JSON has no comments, so the latest JSON export is assumed.</summary>
    public ExportStamp? ExportOf(TopologyFile file) => file.IsJson ? Find(JsonExport) ?? file.Stamp : file.Stamp;

    public void Exported(ExportStamp content, ExportStamp? revision) => Set(content + Export, revision);

    public void Applied(TopologyFile file, ExportStamp? revision) => Set(KeyOf(file), revision);

    public void ExportedAsJson(ExportStamp? revision) => Set(JsonExport, revision);

    /// <summary>After the user's own rollback, applying a corrected file undoes that rollback on purpose.</summary>
    public void ForgetApplied() => Write(Read().Where(line =>
        !line.StartsWith(cluster + " ", StringComparison.Ordinal) || line.Contains(Export + " ", StringComparison.Ordinal)));

    /// <summary>A new export to the same path is another file.</summary>
    private static string KeyOf(TopologyFile file) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{Path.GetFullPath(file.Path)} {file.Stamp}")), 0, 16);

    private ExportStamp? Find(string key) =>
        ExportStamp.Parse(Read().FindLast(line => line.StartsWith($"{cluster} {key} ", StringComparison.Ordinal))?.Split(' ')[^1]);

    private void Set(string key, ExportStamp? revision)
    {
        var start = $"{cluster} {key} ";
        if (revision is not null)
            Write(Read().Where(line => !line.StartsWith(start, StringComparison.Ordinal)).Append(start + revision).TakeLast(MostEntries));
    }

    private List<string> Read()
    {
        try
        {
            return [.. File.ReadLines(record).Take(MostEntries)];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }

    private void Write(IEnumerable<string> lines)
    {
        try
        {
            LocalFiles.ReplacePrivate(record, string.Concat(lines.Select(line => line + "\n")));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or Errors.CliException)
        {
            // A service account may have no home to write to, and the change itself has succeeded.
        }
    }
}
