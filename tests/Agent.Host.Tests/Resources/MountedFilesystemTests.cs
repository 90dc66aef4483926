using System.Diagnostics;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Host.Resources.Kinds;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Resources;

/// <summary>Real mounts, of file systems in memory.</summary>
[Collection("mounts")]
public sealed class MountedFilesystemTests : IDisposable
{
    private static readonly TimeSpan Long = TimeSpan.FromMinutes(1);
    private readonly TemporaryFolder _folder = new();

    [RootFact]
    public void What_is_mounted_is_unmounted_with_what_lies_below_it()
    {
        var (data, below) = (Filesystem("data"), Filesystem("data/below"));
        Assert.Null(data.Start(Long).Failure);
        Assert.Null(data.Start(Long).Failure);
        Assert.Null(below.Start(Long).Failure);
        Assert.Equal(ResourceCondition.Running, data.Ask(Long, default, default)!.Condition);
        Assert.Null(data.Stop(Long, default).Failure);
        Assert.Equal(ResourceCondition.Stopped, data.Ask(Long, default, default)!.Condition);
        Assert.Equal(ResourceCondition.Stopped, below.Ask(Long, default, default)!.Condition);
    }

    [RootFact]
    public async Task A_copy_in_another_namespace_does_not_hold_back_a_file_system_in_memory()
    {
        var data = Filesystem("data");
        Assert.Null(data.Start(Long).Failure);
        using var container = Process.Start(new ProcessStartInfo("unshare", ["--mount", "sh", "-c", "echo ready; exec cat"])
        {
            UseShellExecute = false,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        })!;
        using var untilTheEnd = container.StandardInput;
        Assert.Equal("ready", await container.StandardOutput.ReadLineAsync());
        Assert.Null(data.Stop(Long, default).Failure);
        Assert.Equal(ResourceCondition.Stopped, data.Ask(Long, default, default)!.Condition);
    }

    [RootFact]
    public void A_directory_on_which_something_else_is_mounted_is_refused()
    {
        var first = Filesystem("data");
        Assert.Null(first.Start(Long).Failure);
        var second = new MountedFilesystem(new FilesystemResource { Name = "other", Device = "other", Directory = _folder["data"], FsType = "tmpfs" });
        Assert.Contains("is mounted on", second.Start(Long).Failure?.ToString(), StringComparison.Ordinal);
        Assert.Null(first.Stop(Long, default).Failure);
    }

    [RootFact]
    public void Who_keeps_it_busy_is_named_or_ended()
    {
        var gentle = Filesystem("data", force: false);
        Assert.Null(gentle.Start(Long).Failure);
        using var user = Process.Start(new ProcessStartInfo("sh", ["-c", "trap '' TERM; cd " + _folder["data"] + " && touch here && while :; do sleep 1; done"]))!;
        Wait.Until(() => File.Exists(_folder["data/here"]));
        Assert.Contains($"sh ({user.Id})", gentle.Stop(Long, default).Failure?.ToString(), StringComparison.Ordinal);
        Assert.Equal(ResourceCondition.Running, gentle.Ask(Long, default, default)!.Condition);
        Assert.Null(Filesystem("data").Stop(Long, default).Failure);
        Assert.True(user.WaitForExit(60_000));
    }

    public void Dispose()
    {
        foreach (var mount in MountTable.Here().Where(m => m.Directory.StartsWith(_folder.Path, StringComparison.Ordinal)).Reverse())
            Process.Start("umount", ["--lazy", mount.Directory]).WaitForExit();
        _folder.Dispose();
    }

    private MountedFilesystem Filesystem(string directory, bool force = true) => new(new FilesystemResource
    {
        Name = "fs",
        Device = Path.GetFileName(_folder.Path) + directory.Replace('/', '-'),
        Directory = _folder[directory],
        FsType = "tmpfs",
        ForceUnmount = force,
    });
}
