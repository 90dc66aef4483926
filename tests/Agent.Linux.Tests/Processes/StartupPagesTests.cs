using ClusterPortal.Agent.Linux.Processes;

namespace ClusterPortal.Agent.Linux.Tests.Processes;

public sealed class StartupPagesTests
{
    [Fact]
    public void Only_ranges_that_equal_the_file_are_released()
    {
        var program = Environment.ProcessPath!;
        var file = File.ReadAllBytes(program);
        var readOnly = File.ReadLines("/proc/self/maps").Select(line => line.Split(' '))
            .Where(words => words[1] == "r--p" && words[^1] == program)
            .ToDictionary(words => Convert.ToUInt64(words[0].Split('-')[0], 16), words => Convert.ToInt32(words[2], 16));

        var ranges = StartupPages.Unchanged(File.ReadLines("/proc/self/smaps"), program).ToList();

        Assert.InRange(ranges.Count, 1, readOnly.Count - 1); // not the one that the loader relocated
        Assert.All(ranges, range =>
        {
            var offset = readOnly[range.Start];
            var memory = new byte[Math.Min((int)range.Length, file.Length - offset)];
            System.Runtime.InteropServices.Marshal.Copy((nint)range.Start, memory, 0, memory.Length);
            Assert.Equal(file[offset..(offset + memory.Length)], memory);
        });
    }
}
