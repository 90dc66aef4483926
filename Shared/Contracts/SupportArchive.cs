using System.Formats.Tar;
using System.Globalization;
using System.IO.Compression;
using System.Text;

namespace ClusterPortal.Shared.Contracts;

/// <summary>One text file of a support report.</summary>
/// <param name="Name">Its path inside the report's folder.</param>
public sealed record SupportFile(string Name, string Text);

/// <summary>The archive for a support request, as the portal and the agent write it.</summary>
public static class SupportArchive
{
    /// <summary>The command that asks an agent for its files.</summary>
    public const string Verb = "support-files";

    public const string Extension = ".tar.gz";

    /// <summary>Of the archive, and of the one folder in it.</summary>
    /// <param name="subject">The cluster or the node.</param>
    public static string NameOf(string subject, DateTimeOffset now) =>
        string.Create(CultureInfo.InvariantCulture, $"clusterportal-report-{subject}-{now.UtcDateTime:yyyyMMdd'T'HHmmss'Z'}");

    public static byte[] Pack(string folder, IEnumerable<SupportFile> files, DateTimeOffset now)
    {
        using var packed = new MemoryStream();
        using (var tar = new TarWriter(new GZipStream(packed, CompressionLevel.Optimal), TarEntryFormat.Pax))
        {
            foreach (var file in files)
            {
                tar.WriteEntry(new PaxTarEntry(TarEntryType.RegularFile, $"{folder}/{file.Name}")
                {
                    DataStream = new MemoryStream(Encoding.UTF8.GetBytes(file.Text)),
                    ModificationTime = now,
                    Mode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
                });
            }
        }

        return packed.ToArray();
    }
}
