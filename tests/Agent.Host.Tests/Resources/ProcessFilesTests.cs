using ClusterPortal.Agent.Host.Resources.Databases;
using ClusterPortal.Agent.Host.Tests.Programs;

namespace ClusterPortal.Agent.Host.Tests.Resources;

public sealed class ProcessFilesTests
{
    [Fact]
    public void Only_a_file_that_is_being_read_counts_as_loading()
    {
        using var folder = new TemporaryFolder();
        File.WriteAllText(folder["dump"], "1234\n5678\n");
        var script = $"exec <{folder["dump"]} >{folder["log"]}; read line; echo more than that; exec sleep 600";
        using var server = System.Diagnostics.Process.Start("sh", ["-c", script]);
        var files = new ProcessFiles(server.Id);
        try
        {
            Wait.Until(() => File.Exists(folder["log"]) && new FileInfo(folder["log"]).Length > 0);
            Assert.Equal(5UL, files.ReadOffsets());
            Assert.Contains(folder["dump"], files.OpenPaths(), StringComparer.Ordinal);
        }
        finally
        {
            server.Kill();
            server.WaitForExit();
        }

        Assert.Equal(0UL, files.ReadOffsets());
    }
}
