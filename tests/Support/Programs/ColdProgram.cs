using System.ComponentModel;
using System.Globalization;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace ClusterPortal.Tests.Support;

/// <summary>
/// Private copies of a native program and its libraries that are only on the disk, as after a boot. Evicting them imitates a host that
/// is short of memory, and leaves the machine's other caches alone.
/// </summary>
public sealed partial class ColdProgram : IDisposable
{
    private const int PidfdOpen = 434, ProcessMadvise = 440; // asm-generic/unistd.h, and the same on x86-64
    private const int PageOut = 21; // asm-generic/mman-common.h MADV_PAGEOUT

    /// <summary>Beside the tests, because /tmp may have no disk behind it.</summary>
    private readonly string _folder = Path.Combine(AppContext.BaseDirectory, $"cold-{Guid.NewGuid():N}");

    public ColdProgram(string program)
    {
        Directory.CreateDirectory(_folder);
        // The agent loads OpenSSL while it runs, so ldd does not list that.
        var libraries = Tool.Run("ldd", program, "/usr/bin/openssl").Split('\n')
            .Select(line => line.Split(' ')).Where(words => words is [_, "=>", _, _]).Select(words => words[2]);
        Tool.Run("cp", [program, .. libraries.Distinct(StringComparer.Ordinal), _folder]);
        Tool.Run("sync", Directory.GetFiles(_folder));
        DropUnmappedPages();
    }

    /// <value>Words before the program's command that run the copies instead.</value>
    public IReadOnlyList<string> Wrapper =>
        ["sh", "-c", "copy=\"$0/${1##*/}\"; shift; LD_LIBRARY_PATH=\"$0\" exec \"$copy\" \"$@\"", _folder];

    /// <summary>How often the process has waited for a page from the disk: field 12 of proc_pid_stat(5).</summary>
    public static long MajorFaults(int process) =>
        long.Parse(File.ReadAllText($"/proc/{process}/stat").Split(") ")[^1].Split(' ')[9], CultureInfo.InvariantCulture);

    public List<Mapping> MappedBy(int process) =>
        Mapping.Of(process).FindAll(mapping => mapping.Access is ['r', ..] && Path.GetDirectoryName(mapping.Path) == _folder);

    /// <summary>Evicts every page of the copies, unless the process has locked it or another process maps it.</summary>
    public void Evict(int process)
    {
        using var handle = new SafeFileHandle((nint)Call(PidfdOpen, process, null, 0, 0, 0), ownsHandle: true);
        foreach (var mapping in MappedBy(process).Where(mapping => !mapping.IsLocked))
        {
            if (Call(ProcessMadvise, handle.DangerousGetHandle(), [mapping.Start, mapping.Size], 1, PageOut, 0) < 0)
                throw new Win32Exception(Marshal.GetLastPInvokeError());
        }

        DropUnmappedPages();
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private void DropUnmappedPages()
    {
        foreach (var file in Directory.GetFiles(_folder))
            Tool.Run("dd", $"if={file}", "iflag=nocache", "count=0", "status=none");
    }

    [LibraryImport("libc", EntryPoint = "syscall", SetLastError = true)]
    private static partial long Call(long number, long process, [In] long[]? ranges, long count, long advice, long flags);
}
