using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Host.Resources;
using ClusterPortal.Agent.Host.Resources.Kinds;
using ClusterPortal.Shared.Topology;
using static ClusterPortal.Agent.Host.Tests.Resources.PrivateMounts;

namespace ClusterPortal.Agent.Host.Tests.Resources;

/// <summary>
/// ext4 on loop devices, judged by mountpoint(1). Not beside the other mount tests, whose mounts a new namespace would copy.
/// </summary>
[Collection("mounts")]
public sealed class BlockFilesystemTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly string _uuid = Guid.NewGuid().ToString();
    private string? _loop;

    private string Label => "my data " + _uuid[..8];

    private string Data => _folder["data"];

    [RootFact]
    public void Every_way_to_name_a_device_is_mounted_and_unmounted() => Privately(() =>
    {
        foreach (var device in Names())
        {
            Assert.Null(Control(device).Start());
            Assert.True(IsMounted(Data), device);
            Assert.Null(Control(device).Stop(default));
            Assert.False(IsMounted(Data), device);
        }
    });

    [RootFact]
    public void A_mount_that_somebody_else_made_is_recognised_by_every_name() => Privately(() =>
    {
        var names = Names();
        Run("mount", "--mkdir", _loop!, _folder["elsewhere"]);
        Assert.All(names, n => Assert.Equal("mounted on " + _folder["elsewhere"], Control(n).Probe(default)!.Detail.ToString()));
        Run("mount", "--mkdir", "--move", _folder["elsewhere"], Data);
        Assert.All(names, n => Assert.Equal(ResourceCondition.Running, Control(n).Probe(default)!.Condition));
        Assert.Null(Control(names[0]).Clear(out _, default));
        Assert.False(IsMounted(Data));
    });

    [RootFact]
    public void An_image_below_a_symbolic_link_is_unmounted() => Privately(() =>
    {
        Directory.CreateDirectory(_folder["real"]);
        File.CreateSymbolicLink(_folder["link"], "real");
        var (image, directory) = (Image(), _folder["link"] + "//./data/");
        Assert.Null(Control(image, directory).Start());
        Assert.True(IsMounted(_folder["real/data"]));
        Assert.Null(Control(image, directory).Stop(default));
        Assert.False(IsMounted(_folder["real/data"]));
    });

    [RootFact]
    public void Our_mount_stays_ours_when_its_names_lead_elsewhere() => Privately(() =>
    {
        Names();
        File.CreateSymbolicLink(_folder["link"], Directory.CreateDirectory(Data).FullName);
        Assert.Null(Control("LABEL=" + Label, _folder["link"]).Start());
        Run("e2label", _loop!, "renamed");
        File.Delete(_folder["link"]);
        Assert.Null(Control("LABEL=" + Label, _folder["link"]).Stop(default));
        Assert.False(IsMounted(Data));
    });

    [RootFact]
    public void Another_disk_on_the_directory_is_left_alone_unless_it_might_be_ours() => Privately(() =>
    {
        Run("mount", "--mkdir", Image(), Data);
        Run("mkfs.ext4", "-q", _folder["other.img"], "4M");
        Assert.Contains("is mounted on", Control(_folder["other.img"]).Start()?.ToString(), StringComparison.Ordinal);
        Assert.Null(Control(_folder["other.img"]).Stop(default));
        Assert.Equal(ResourceCondition.Unknown, Control(_folder["vanished"]).Probe(default)!.Condition);
        Assert.True(IsMounted(Data));
        Run("umount", Data);
    });

    [RootFact]
    public void A_lazy_unmount_is_no_stop_while_a_file_is_open() => Privately(() =>
    {
        var image = Image();
        Assert.Null(Control(image).Start());
        using (File.Create(Data + "/open"))
        {
            Run("umount", "--lazy", Data);
            Assert.Equal(ResourceCondition.Unknown, Control(image).Probe(default)!.Condition);
        }

        Assert.Null(Control(image).Stop(default));
    });

    public void Dispose()
    {
        if (_loop is not null)
            Run("losetup", "--detach", _loop);
        _folder.Dispose();
    }

    private string Image()
    {
        Run("mkfs.ext4", "-q", "-L", Label, "-U", _uuid, _folder["my disk.img"], "4M");
        return _folder["my disk.img"];
    }

    private string[] Names()
    {
        _loop = Run("losetup", "--find", "--show", Image());
        File.CreateSymbolicLink(_folder["disk"], _loop);
        return ["LABEL=" + Label, $"LABEL=\"{Label}\"", "-L " + Label, "UUID=" + _uuid, "-U " + _uuid, _loop, _folder["disk"],
            _folder["my disk.img"]];
    }

    /// <summary>A new one for each call, as the agent makes them.</summary>
    private ResourceControl Control(string device, string? directory = null)
    {
        var resource = new FilesystemResource { Name = "fs", Device = device, Directory = directory ?? Data, FsType = "ext4" };
        return new ResourceControl(resource, new MountedFilesystem(resource));
    }
}
