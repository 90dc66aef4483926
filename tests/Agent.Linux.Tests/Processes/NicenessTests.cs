using System.Diagnostics;
using ClusterPortal.Agent.Linux.Processes;

namespace ClusterPortal.Agent.Linux.Tests.Processes;

public sealed class NicenessTests
{
    private const int NiceField = 19; // proc(5), /proc/[pid]/stat

    [Fact]
    public void A_favoured_thread_passes_nothing_on_to_its_programs()
    {
        var usual = OfThisThread();
        var (favoured, ofProgram) = (0, 0);
        var thread = new Thread(() =>
        {
            Niceness.Favour(thread: 0);
            favoured = OfThisThread();
            ofProgram = NiceOf("nice");
        });
        thread.Start();
        thread.Join();

        // A system that refuses the value to the program nice refuses it to the agent too.
        Assert.Equal(NiceOf("nice -n -40 nice") == -20 ? -20 : usual, favoured);
        Assert.InRange(ofProgram, 0, 19);
        Assert.Equal(usual, OfThisThread());
    }

    private static int OfThisThread() =>
        int.Parse(File.ReadAllText("/proc/thread-self/stat").Split(')')[^1].Trim().Split(' ')[NiceField - 3], null);

    private static int NiceOf(string line)
    {
        var start = new ProcessStartInfo("sh", ["-c", $"{line} 2>/dev/null"]) { UseShellExecute = false, RedirectStandardOutput = true };
        using var shell = Process.Start(start)!;
        return int.Parse(shell.StandardOutput.ReadToEnd(), null);
    }
}
