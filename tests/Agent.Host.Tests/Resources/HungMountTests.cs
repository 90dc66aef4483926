using System.Diagnostics;
using System.Globalization;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Host.Resources;
using ClusterPortal.Agent.Host.Resources.Kinds;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Resources;

/// <summary>A FUSE file system whose server is stopped hangs its users in the kernel, as NFS does.</summary>
[Collection("mounts")]
public sealed class HungMountTests : IDisposable
{
    private static readonly TimeSpan Long = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Short = TimeSpan.FromMilliseconds(300);

    private readonly TemporaryFolder _folder = new();
    private readonly List<Process> _servers = [];

    [RootFact]
    public void The_monitor_notices_a_hang_and_leaves_one_probe_at_most()
    {
        // The upper server takes the request and waits for the lower one. Not even SIGKILL ends its caller then.
        var (_, server) = Mount("export", "lower");
        var (share, _) = Mount("lower", "share");
        Assert.Equal(ResourceCondition.Running, share.Ask(Long, Long, default)!.Condition);

        Tool.Signal(server, "STOP");
        for (var i = 0; i < 3; i++)
            Assert.Contains("does not answer", share.Ask(Short, Long, default)!.Detail.ToString(), StringComparison.Ordinal);
        Assert.True(share.Ask(Short, Long, default) is { Condition: ResourceCondition.Running, IsImpaired: true });
        var strict = new MountedFilesystem(Declared("lower", "share") with { MustAnswer = true });
        Assert.Equal(ResourceCondition.Unknown, strict.Ask(Short, Long, default)!.Condition);
        Assert.InRange(Processes("stat", "share").Count, 0, 1);
        Assert.Equal(ResourceCondition.Running, share.Ask(Long, TimeSpan.Zero, default)!.Condition); // no proof of a stop

        Tool.Signal(server, "CONT");
        Wait.Until(() => strict.Ask(Long, Long, default)!.Condition == ResourceCondition.Running);
        Assert.Empty(Processes("stat", "share"));
    }

    [RootFact]
    public void Only_a_mount_that_is_not_exclusive_is_detached()
    {
        var (exclusive, server) = Mount("export", "share");
        File.WriteAllText(_folder["export/page"], "");
        using var open = File.OpenHandle(_folder["share/page"]); // as a user that cannot be killed
        using var user = Process.Start("sh", ["-c", $"exec 3<{_folder["share"]} && touch {_folder["ready"]} && exec sleep 600"]);
        Wait.Until(() => File.Exists(_folder["ready"]));
        Tool.Signal(server, "STOP");
        try
        {
            Assert.NotNull(exclusive.Stop(Short, default).Failure);
            Assert.True(user.WaitForExit(Long));
            Assert.Equal(ResourceCondition.Running, exclusive.Ask(Long, default, default)!.Condition);

            var shared = new MountedFilesystem(Declared("export", "share") with { Exclusive = false });
            Assert.Null(shared.Stop(TimeSpan.FromSeconds(3), default).Failure);
            Assert.Equal(ResourceCondition.Stopped, shared.Ask(Long, default, default)!.Condition);
        }
        finally
        {
            Tool.Signal(server, "CONT");
        }
    }

    [RootFact]
    public void A_start_that_outlives_SIGKILL_is_no_stop_until_it_has_ended()
    {
        var (_, server) = Mount("export", "lower");
        Mount("lower", "share");
        var exclusive = new CommandResource
        {
            Name = "disk",
            Start = ["sh", "-c", $"stat -f {_folder["share"]}; true"], // the shell dies, and its child stays
            Stop = ["true"],
            StartTimeoutMs = 3_000,
            StopTimeoutMs = 300,
        };
        var shared = exclusive with { Name = "share", Exclusive = false };
        using var kernel = new MemoryKernel(TimeProvider.System);
        Tool.Signal(server, "STOP");
        try
        {
            Assert.NotNull(Control(exclusive).Start());
            Assert.Contains("hangs in the kernel", Control(exclusive).Stop(default)?.ToString(), StringComparison.Ordinal);
            Assert.NotNull(Control(shared).Start());
            Wait.Until(() => Control(shared).Stop(default) is null);
        }
        finally
        {
            Tool.Signal(server, "CONT");
        }

        Wait.Until(() => Control(exclusive).Stop(default) is null);

        ResourceControl Control(Resource resource) => new(resource, ResourceKinds.Of(resource, new KindSurroundings(kernel, "a", 3))!);
    }

    public void Dispose()
    {
        foreach (var server in _servers)
        {
            server.Kill();
            server.Dispose();
        }

        foreach (var (source, directory) in new[] { ("lower", "share"), ("export", "share"), ("export", "lower") })
            new MountedFilesystem(Declared(source, directory)).Stop(Long, default);
        _folder.Dispose();
    }

    private (MountedFilesystem Filesystem, Process Server) Mount(string source, string directory)
    {
        Directory.CreateDirectory(_folder[source]);
        var filesystem = new MountedFilesystem(Declared(source, directory));
        Assert.Null(filesystem.Start(Long).Failure);
        _servers.Add(Process.GetProcessById(Assert.Single(Processes("bindfs", directory, at: 2))));
        return (filesystem, _servers[^1]);
    }

    private FilesystemResource Declared(string source, string directory) => new()
    {
        Name = directory,
        Device = _folder[source],
        Directory = _folder[directory],
        FsType = "fuse.bindfs",
        Options = "attr_timeout=0",
    };

    /// <summary>Those of that program whose argument at that position is the directory.</summary>
    private List<int> Processes(string program, string directory, int at = 3) =>
        [.. Directory.EnumerateDirectories("/proc").Where(folder => char.IsAsciiDigit(folder[^1])
                && MountTable.Text(folder + "/cmdline")?.Split('\0') is { } words
                && Path.GetFileName(words[0]) == program && words.ElementAtOrDefault(at) == _folder[directory])
            .Select(folder => int.Parse(Path.GetFileName(folder), CultureInfo.InvariantCulture))];
}
