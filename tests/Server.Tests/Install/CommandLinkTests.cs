using ClusterPortal.Server.Tests.Manual;

namespace ClusterPortal.Server.Tests.Install;

/// <summary>The packages' script that provides /usr/bin/clusterportal, with a folder in the place of /usr.</summary>
public sealed class CommandLinkTests : IDisposable
{
    private readonly TemporaryFolder _usr = new();

    private string Command => _usr["bin/clusterportal"];

    public void Dispose() => _usr.Dispose();

    [Fact]
    public void The_best_installed_program_has_the_name_and_the_last_removal_leaves_nothing()
    {
        Install("agent", "sbin/clusterportal-agent");
        Assert.Equal(_usr["sbin/clusterportal-agent"], new FileInfo(Command).LinkTarget);
        Install("server", "lib/clusterportal/clusterportal");
        Assert.Equal(_usr["lib/clusterportal/clusterportal"], new FileInfo(Command).LinkTarget);
        Remove("server");
        Assert.Equal(_usr["sbin/clusterportal-agent"], new FileInfo(Command).LinkTarget);
        Remove("agent");
        Assert.Empty(Directory.GetFileSystemEntries(_usr["bin"]));
    }

    [Fact]
    public void The_program_of_the_CLI_package_stays()
    {
        Write("bin/clusterportal", "the CLI");
        Install("agent", "sbin/clusterportal-agent");
        Assert.Equal("the CLI", File.ReadAllText(Command));
        Remove("agent");
        Assert.Equal("the CLI", File.ReadAllText(Command));
    }

    private void Install(string package, string program)
    {
        var script = File.ReadAllText(Path.Combine(ManualPage.Root, "build/packaging/link-command"));
        Directory.CreateDirectory(_usr["bin"]);
        Write(program, package);
        Tool.Run("sh", Write($"lib/clusterportal/{package}-link", script.Replace("/usr/", _usr.Path + "/", StringComparison.Ordinal)));
    }

    private void Remove(string package)
    {
        Tool.Run("sh", _usr[$"lib/clusterportal/{package}-link"], package);
        File.Delete(_usr[$"lib/clusterportal/{package}-link"]);
    }

    private string Write(string name, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(_usr[name])!);
        File.WriteAllText(_usr[name], text);
        return _usr[name];
    }
}
