using ClusterPortal.Agent.Host.Tests.Resources;

namespace ClusterPortal.Agent.Host.Tests.State;

/// <summary>A file system of 8 MB that a test can fill, freeze or make read-only.</summary>
internal sealed class SmallDisk : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    /// <param name="type">tmpfs or ext4.</param>
    public SmallDisk(string type)
    {
        Directory.CreateDirectory(Path);
        if (type == "tmpfs")
        {
            PrivateMounts.Run("mount", "-t", "tmpfs", "-o", "size=8m", "tmpfs", Path);
            return;
        }

        PrivateMounts.Run("mkfs.ext4", "-q", "-b", "4096", _folder["image"], "8m");
        PrivateMounts.Run("mount", "-o", "loop", _folder["image"], Path);
    }

    public string Path => _folder["disk"];

    /// <summary>Takes every free block of the file system that holds the folder, also those that ext4 keeps for root.</summary>
    public static void Fill(string folder)
    {
        using var file = new FileStream(System.IO.Path.Combine(folder, "filling"), FileMode.Append, FileAccess.Write, FileShare.Read, 0);
        var block = new byte[4096];
        // Writing back returns what delayed allocation had reserved.
        for (var round = 0; round < 3; round++, file.Flush(flushToDisk: true))
        {
            Assert.Throws<IOException>(() =>
            {
                for (var i = 0; i < 4_096; i++)
                    file.Write(block);
            });
        }
    }

    public void Dispose()
    {
        PrivateMounts.Run("umount", "--lazy", Path);
        _folder.Dispose();
    }
}
