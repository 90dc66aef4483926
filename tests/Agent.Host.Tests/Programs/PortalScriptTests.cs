using System.Runtime.CompilerServices;

namespace ClusterPortal.Agent.Host.Tests.Programs;

/// <summary>What <c>./portal</c> tells a user whose machine lacks something.</summary>
public sealed class PortalScriptTests : IDisposable
{
    private const string AsUser = "source build/common.sh; source build/install.sh; root=$PWD; is_root() { false; }; ";

    private readonly TemporaryFolder _folder = new();

    [Fact]
    public async Task The_help_fits_on_one_screen()
    {
        var lines = (await ShellAsync(0, "./portal help")).Split('\n');

        Assert.InRange(lines.Length, 10, 23);
        Assert.All(lines, line => Assert.InRange(line.Length, 0, 80));
    }

    [Theory]
    [InlineData("flags : fpu cx16 popcnt sse4_2", 0)]
    [InlineData("flags : fpu cx16 sse4a hypervisor", 1)]
    [InlineData("Features : fp asimd", 0)]
    public async Task A_package_refuses_a_processor_that_cannot_run_it(string features, int exitCode)
    {
        await File.WriteAllTextAsync(_folder["cpuinfo"], $"processor : 0\n{features}\n");

        var said = await ShellAsync(exitCode, $"sed s,/proc/cpuinfo,{_folder["cpuinfo"]}, build/packaging/check-processor | sh -e 2>&1");

        Assert.Equal(exitCode != 0, said.Contains("this one lacks popcnt", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("soak", "simulate")]
    [InlineData("bench", "failover")]
    [InlineData("demo", "link")]
    public async Task A_verb_lists_its_own_verbs(string verb, string own) =>
        Assert.Contains($"\n  {own} ", await ShellAsync(0, $"./portal {verb} --help"), StringComparison.Ordinal);

    [Theory]
    [InlineData("kernel/apparmor_restrict_unprivileged_userns", 1, "sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0")]
    [InlineData("kernel/unprivileged_userns_clone", 0, "sudo sysctl -w kernel.unprivileged_userns_clone=1")]
    [InlineData("user/max_user_namespaces", 0, "sudo sysctl -w user.max_user_namespaces=1000")]
    [InlineData("kernel/unprivileged_userns_clone", 1, "unprivileged container")]
    public async Task The_setting_that_restricts_user_namespaces_is_named(string setting, int value, string remedy)
    {
        var said = await ShellAsync(0, $"{AsUser} cd {_folder.Path}; mkdir kernel user; echo {value} >{setting}; explain_namespaces .");

        Assert.Contains(remedy, said, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_user_without_sudo_gets_one_command_for_the_missing_packages()
    {
        var said = await ShellAsync(1, AsUser + "have() { [ $1 != sudo ]; }; install_packages 'a|why|false' 'b|why|true' 'c|why|false'");

        Assert.EndsWith("/build/install-packages a c", said, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("uname", "echo Darwin", "needs Linux, and this is Darwin")]
    [InlineData("unshare", "exit 1", "namespaces")]
    public async Task A_system_that_cannot_run_the_demo_is_sent_to_Docker_Compose(string program, string script, string reason)
    {
        WriteProgram(program, script);

        var said = await ShellAsync(1, $"PATH={_folder.Path}:$PATH ./portal up");

        Assert.Contains(reason, said, StringComparison.Ordinal);
        Assert.EndsWith("docker compose up --build -d", said, StringComparison.Ordinal);
    }

    [Fact]
    public async Task PostgreSQL_is_found_on_the_path()
    {
        WriteProgram("initdb", "true");

        var said = await ShellAsync(
            0, $"{AsUser} unset PG_BIN; debian_postgresql=/nonexistent; PATH={_folder.Path}:$PATH; has_postgresql; printenv PG_BIN");

        Assert.Equal(_folder.Path, said);
    }

    [Fact]
    public async Task The_data_leaves_a_file_system_that_cannot_hold_it()
    {
        WriteProgram("mkfifo", "exit 1");
        var onWindowsDrive = $"unset PORTAL_DATA; root={_folder.Path}; HOME=$root/home; PATH=$root:$PATH";

        var said = await ShellAsync(0, $"{AsUser} source build/runtime.sh; {onWindowsDrive}; choose_data_folder; echo $data");

        Assert.EndsWith(_folder["home/.local/share/clusterportal-demo"], said, StringComparison.Ordinal);
    }

    public void Dispose() => _folder.Dispose();

    private void WriteProgram(string name, string script)
    {
        File.WriteAllText(_folder[name], $"#!/bin/sh\n{script}\n");
        File.SetUnixFileMode(_folder[name], UnixFileMode.UserRead | UnixFileMode.UserExecute);
    }

    internal static Task<string> ShellAsync(int exitCode, string commands, [CallerFilePath] string here = "") =>
        Child.RunAsync(exitCode, "bash", "-ec", "cd \"$0\"; " + commands, Path.GetDirectoryName(here) + "/../../..");
}
