using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using ClusterPortal.Agent.Linux.Files;

namespace ClusterPortal.Agent.Host.Platform.Storage;

/// <summary>
/// JSON files that can be replaced atomically on a full disk. Each has a spare beside it. A write overwrites the spare in place and swaps
/// the two names, so it neither allocates a block nor frees one for another process to take. Both are padded with blanks, which JSON
/// readers skip. One writer at a time for each file.
/// </summary>
internal static class ReservedFile
{
    private const int SmallestCapacity = 32 * 1024;
    private const int LargestHeadroom = 1024 * 1024;

    private static readonly byte[] Blanks = [.. Enumerable.Repeat((byte)' ', 4096)];

    /// <exception cref="IOException">The disk refuses; the file has its old contents or the new.</exception>
    public static void WriteJson<T>(string path, T value, JsonTypeInfo<T> type) =>
        Write(path, JsonSerializer.SerializeToUtf8Bytes(value, type));

    /// <exception cref="IOException">The disk refuses; the file has its old contents or the new.</exception>
    public static void Write(string path, ReadOnlySpan<byte> json)
    {
        var folder = Path.GetDirectoryName(Path.GetFullPath(path))!;
        var capacity = Math.Max(SmallestCapacity, json.Length + Math.Min(json.Length, LargestHeadroom));
        // If the previous writer ended right after its swap, the disk may still have the spare under the file's name.
        AtomicFile.FlushFolder(folder);
        try
        {
            Overwrite(SpareOf(path), json, capacity, FileMode.OpenOrCreate);
        }
        catch (IOException) when (new FileInfo(SpareOf(path)) is { Exists: true } spare && spare.Length >= json.Length)
        {
            // A copy-on-write file system needs free blocks even to overwrite, and truncation returns those of the spare.
            Overwrite(SpareOf(path), json, capacity: 0, FileMode.Create);
        }

        if (!FileExchange.TrySwap(SpareOf(path), path))
            File.Move(SpareOf(path), path, overwrite: true);
        AtomicFile.FlushFolder(folder);
        Reserve(path, capacity);
    }

    /// <summary>Sets aside what is missing, as far as the disk has room. The file need not exist yet.</summary>
    public static void Reserve(string path, int capacity = SmallestCapacity)
    {
        // The first write uses a spare up, so a file that does not exist yet has two.
        var (spare, second) = (SpareOf(path), SpareOf(path) + "2");
        try
        {
            if (!File.Exists(spare) && File.Exists(second))
                File.Move(second, spare);
            var current = new FileInfo(path);
            Grow(spare, Math.Max(capacity, current.Exists ? current.Length : 0));
            if (!current.Exists)
                Grow(second, capacity);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The next write or reservation tries again.
        }
    }

    /// <summary>With every copy that a write may have left beside it. The caller flushes the folder.</summary>
    public static void Delete(string path)
    {
        foreach (var file in (string[])[SpareOf(path), SpareOf(path) + "2", path + ".new", path])
            File.Delete(file);
    }

    /// <summary>Finds a read-only or shut-down file system without writing to it.</summary>
    /// <exception cref="IOException">The next write would fail.</exception>
    public static void CheckWritable(string path) => Open(SpareOf(path), FileMode.OpenOrCreate).Dispose();

    private static string SpareOf(string path) => path + ".spare";

    private static void Overwrite(string spare, ReadOnlySpan<byte> json, long capacity, FileMode mode)
    {
        using var file = Open(spare, mode);
        var length = file.Length;
        file.Write(json);
        Pad(file, length);
        try
        {
            Pad(file, capacity);
        }
        catch (IOException)
        {
            // There is no room for more headroom, and the contents are complete without it.
        }

        file.Flush(flushToDisk: true);
    }

    private static void Grow(string spare, long capacity)
    {
        if (new FileInfo(spare) is { Exists: true } present && present.Length >= capacity)
            return;
        using var file = Open(spare, FileMode.OpenOrCreate);
        file.Position = file.Length;
        Pad(file, capacity);
        file.Flush(flushToDisk: true);
    }

    private static void Pad(FileStream file, long end)
    {
        while (file.Position < end)
            file.Write(Blanks, 0, (int)Math.Min(Blanks.Length - (file.Position % Blanks.Length), end - file.Position));
    }

    private static FileStream Open(string path, FileMode mode) => new(path, new FileStreamOptions
    {
        Mode = mode,
        Access = FileAccess.Write,
        Share = FileShare.ReadWrite,
        UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
        BufferSize = 0,
    });
}
