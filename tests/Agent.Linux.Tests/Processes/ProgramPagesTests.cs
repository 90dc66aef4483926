using ClusterPortal.Agent.Linux.Processes;

namespace ClusterPortal.Agent.Linux.Tests.Processes;

public sealed class ProgramPagesTests
{
    [Theory]
    [InlineData("1000-3000 r-xp 00000000 fe:00 12     /usr/bin/agent", "1000-3000")]
    [InlineData("3000-9000 r--p 00002000 fe:00 12     /usr/bin/agent", "3000-5000 7000-9000")]
    [InlineData("3000-6000 r--p 00002000 fe:00 12     /usr/bin/agent", "3000-5000")]
    [InlineData("5000-7000 r--p 00004000 fe:00 12     /usr/bin/agent", "")]
    [InlineData("9000-a000 rw-p 00008000 fe:00 12     /opt/an agent (deleted)", "9000-a000")]
    [InlineData("a000-b000 ---p 00001000 fe:00 13     /lib64/libc-2.27.so", "")]
    [InlineData("b000-c000 rw-p 00000000 00:00 0      [heap]", "")]
    [InlineData("c000-d000 rw-p 00000000 00:00 0 ", "")]
    public void Readable_files_are_locked_without_the_packed_tables(string mapping, string expected)
    {
        var ranges = ProgramPages.FileRanges([mapping], except: (0x5000, 0x7000));

        Assert.Equal(expected, string.Join(' ', ranges.Select(range => $"{range.Start:x}-{range.End:x}")));
    }
}
