using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Shell.Files;

/// <summary>Reads and writes the user's files, with errors that name the file.</summary>
internal static class LocalFiles
{
    public const string StandardInput = "-";

    /// <param name="limit">In bytes.</param>
    public static byte[] Read(string path, int limit)
    {
        if (Directory.Exists(path))
            throw new CliException(ExitCode.Invalid, $"{path} is a directory. Name a file.");
        try
        {
            using var source = path == StandardInput ? Console.OpenStandardInput() : File.OpenRead(path);
            using var content = new MemoryStream();
            var buffer = new byte[64 * 1024];
            for (int length; (length = source.Read(buffer)) > 0;)
            {
                if (content.Length + length > limit)
                    throw new CliException(ExitCode.Invalid, $"{path} is larger than {limit} bytes. Check that it is the right file.");
                content.Write(buffer, 0, length);
            }

            return content.ToArray();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            var why = e is FileNotFoundException or DirectoryNotFoundException ? "there is no such file." : e.Message;
            throw new CliException(ExitCode.Invalid, $"Cannot read {path}: {why} Check the path and its permissions.");
        }
    }

    /// <summary>A file without comments, such as a secret. Line ends at its end are dropped.</summary>
    /// <param name="limit">In bytes.</param>
    public static string ReadValue(string path, int limit)
    {
        var text = InputText.Read(Read(path, limit));
        if (InputText.FirstUndecodableLine(text) is { } line)
            throw NotUtf8(path, line);
        if (text.Contains('\0', StringComparison.Ordinal))
            throw new CliException(ExitCode.Invalid, $"{NameOf(path)} has a NUL byte. If it is UTF-16, convert it to UTF-8 with iconv.");
        return text.TrimEnd('\r', '\n');
    }

    public static string NameOf(string path) => path == StandardInput ? "standard input" : path;

    public static CliException NotUtf8(string path, int line) => new(ExitCode.Invalid, InputText.NotUtf8At(NameOf(path), line).ToString());

    /// <summary>Replaces a file in one step with one that only its owner can read.</summary>
    public static void ReplacePrivate(string path, string text)
    {
        var temporary = $"{path}.{Path.GetRandomFileName()}";
        var file = CreatePrivate(temporary);
        try
        {
            using (file)
                file.Write(text);
            File.Move(temporary, path, overwrite: true);
        }
        finally
        {
            File.Delete(temporary);
        }
    }

    /// <summary>Creates a file that only its owner can read. An existing file or link is never written through.</summary>
    public static StreamWriter CreatePrivate(string path)
    {
        try
        {
            const UnixFileMode owner = UnixFileMode.UserRead | UnixFileMode.UserWrite;
            Directory.CreateDirectory(Path.GetDirectoryName(Path.GetFullPath(path)) ?? "/", owner | UnixFileMode.UserExecute);
            var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write, UnixCreateMode = owner };
            return new StreamWriter(path, options);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new CliException(ExitCode.Failed, $"Cannot create {path}: {e.Message} Choose a new file in a writable directory.");
        }
    }
}
