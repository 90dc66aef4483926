using System.Text;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Platform.Programs;

/// <summary>The first line of a script. The kernel takes a carriage return there for a part of the interpreter's name.</summary>
internal static class ScriptHeader
{
    /// <summary>The kernel reads no more (BINPRM_BUF_SIZE).</summary>
    private const int LongestLine = 256;

    /// <summary>Null: the file is no such script, or cannot be read. After an option, some interpreters accept a carriage return.</summary>
    public static Sentence? Trouble(string path)
    {
        var line = FirstLine(path);
        var isBroken = line is ['#', '!', .., '\r'] && line.Split(' ', '\t')[^1] is not ['-' or '\r', ..];
        return isBroken ? (Sentence)$"{path} has Windows line ends (CRLF), which dos2unix converts" : null;
    }

    private static string FirstLine(string path)
    {
        try
        {
            // A pipe or a device has no length, and opening it could block.
            if (new FileInfo(path).Length == 0)
                return "";
            using var file = File.OpenHandle(path, share: FileShare.ReadWrite | FileShare.Delete);
            var start = new byte[LongestLine];
            return Encoding.Latin1.GetString(start, 0, RandomAccess.Read(file, start, fileOffset: 0)).Split('\n')[0];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }
}
