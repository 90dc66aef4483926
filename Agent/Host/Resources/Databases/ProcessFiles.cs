using System.Globalization;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Resources.Kinds;

namespace ClusterPortal.Agent.Host.Resources.Databases;

/// <summary>What a process does with its files, by proc(5). One that has ended does nothing.</summary>
internal sealed class ProcessFiles(int process)
{
    private readonly string _folder = string.Create(CultureInfo.InvariantCulture, $"/proc/{process}");

    /// <summary>Read and written in its whole life.</summary>
    public ulong BytesMoved()
    {
        var counters = PromotableCopies.Read(_folder + "/io");
        return CopyState.Number(Field(counters, "rchar")) + CopyState.Number(Field(counters, "wchar"));
    }

    public IEnumerable<string> OpenPaths() => Descriptors().Select(descriptor => descriptor.Target).Where(Path.IsPathRooted);

    /// <summary>The sum of its offsets in the files that it has open only for reading.</summary>
    public ulong ReadOffsets()
    {
        ulong sum = 0;
        foreach (var (number, _) in Descriptors())
        {
            var info = PromotableCopies.Read($"{_folder}/fdinfo/{number}");
            if (Field(info, "flags").EndsWith('0')) // O_RDONLY, in octal
                sum += CopyState.Number(Field(info, "pos"));
        }

        return sum;
    }

    public static string Field(string? text, string name) => (text ?? "").Split('\n')
        .Select(line => line.Split(':', 2, StringSplitOptions.TrimEntries))
        .FirstOrDefault(pair => pair is [var key, _] && key == name)?[1] ?? "";

    private List<(string Number, string Target)> Descriptors()
    {
        try
        {
            return [.. new DirectoryInfo(_folder + "/fd").EnumerateFileSystemInfos().Select(link => (link.Name, link.LinkTarget ?? ""))];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }
}
