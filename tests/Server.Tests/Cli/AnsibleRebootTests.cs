using ClusterPortal.Server.Tests.Manual;

namespace ClusterPortal.Server.Tests.Cli;

public sealed class AnsibleRebootTests
{
    [Theory]
    [InlineData("6.1.0-9-amd64", "boot/vmlinuz-6.1.0-10-amd64", 1)]
    [InlineData("6.12.9+deb13-amd64", "boot/vmlinuz-6.12.43+deb13-amd64", 1)]
    [InlineData("6.1.0-10-amd64", "run/reboot-required", 1)]
    [InlineData("6.1.0-10-amd64", "boot/vmlinuz-6.1.0-10-amd64", 0)]
    [InlineData("6.1.0-10-amd64", "boot/vmlinuz-6.1.0-9-amd64", 0)]
    [InlineData("6.1.0-10-amd64", "boot/vmlinuz-6.1.0-10-rt-amd64", 0)]
    [InlineData("6.1.0", "boot/no-kernel", 0)]
    public async Task Patch_reboots_into_a_newer_kernel(string running, string file, int exitCode)
    {
        using var user = new CliUser();
        Tool.Run("install", "-D", "/dev/null", user.PathOf(file));
        var script = Path.Combine(ManualPage.Root, "build/ansible/roles/patch/files/booted-newest.sh");
        user.Variables["PATH"] = "/usr/bin:/bin";
        using var command = new RunningCommand(["/bin/sh", script, user.PathOf(""), running], user.Variables);
        Assert.Equal(exitCode, (await command.EndAsync()).Code);
    }
}
