using System.Diagnostics;
using Xunit.Abstractions;

namespace ClusterPortal.Machines.Tests.Ansible;

/// <summary>Runs the packaged collection in a lab's namespace, and requires that its log holds no secret.</summary>
internal sealed class Controller(MachineLab lab, ITestOutputHelper output) : IDisposable
{
    private readonly TemporaryFolder _home = new();

    public static string Files { get; } = Path.Combine(MachineLab.Repository, "tests/Machines.Tests/Ansible");

    public void InstallCollection() =>
        Ansible(0, "ansible-galaxy", "collection", "install", "--offline", PackagedPair.Package("clusterportal-ha-*.tar.gz"));

    public string Play(int exitCode, string inventory, string playbook, params string[] options)
    {
        var began = Stopwatch.StartNew();
        var log = Ansible(exitCode, ["ansible-playbook", "-vvv", "--diff", "-i", $"{Files}/{inventory}", "clusterportal.ha." + playbook,
            "--private-key", lab.SshKey, .. options]);
        output.WriteLine($"{playbook} {string.Join(' ', options)} took {began.Elapsed}.");
        Assert.DoesNotMatch("cp_[0-9a-f]{32}_|node.sh --portal|a-secret-of-the-inventory", log); // the node command holds a token
        Assert.DoesNotMatch($"clusterportal-join-1:|{Convert.ToBase64String("clusterportal-join-1:"u8)}", log);
        return log;
    }

    public void Dispose() => _home.Dispose();

    private string Ansible(int exitCode, params string[] command)
    {
        using var process = Process.Start(new ProcessStartInfo("ip",
            ["netns", "exec", lab.Name, "sh", "-c", $"timeout 1500 \"$@\" </dev/null >{_home["log"]} 2>&1", "sh", .. command])
        {
            UseShellExecute = false,
            Environment = { ["HOME"] = _home.Path, ["LC_ALL"] = "C.UTF-8", ["ANSIBLE_CONFIG"] = Files + "/ansible.cfg" },
        })!;
        process.WaitForExit();
        var log = File.ReadAllText(_home["log"]);
        Assert.True(process.ExitCode == exitCode, $"{command[0]} ended with {process.ExitCode}:\n{log[^Math.Min(log.Length, 20_000)..]}");
        return log;
    }
}
