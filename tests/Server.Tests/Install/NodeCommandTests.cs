
namespace ClusterPortal.Server.Tests.Install;

/// <summary>
/// The dashboard's command with real curl, apt and agent, in a mount namespace whose system folders are overlays. Its systemctl only
/// records what it is asked.
/// </summary>
[Trait("Suite", "extended")]
public sealed class NodeCommandTests(SecurePortal portal) : IClassFixture<SecurePortal>
{
    private const string Machine = """
        set -e
        mkdir -p "$0"
        mount -t tmpfs tmpfs "$0"
        for folder in etc usr var; do
          mkdir "$0/$folder" "$0/$folder.work"
          mount -t overlay overlay -o "lowerdir=/$folder,upperdir=$0/$folder,workdir=$0/$folder.work" "/$folder"
        done
        mount -t tmpfs tmpfs /run
        mkdir -p /run/systemd/system /run/lock
        rm -rf /usr/bin/systemctl /etc/clusterportal /usr/lib/clusterportal /var/lib/clusterportal-agent /var/lib/apt/lists/* \
          /usr/sbin/clusterportal-agent /usr/local/sbin/clusterportal-agent /etc/apt/apt.conf.d/*
        printf '#!/bin/sh\necho "$*" >>/run/systemctl.log\n[ "$1" != is-active ]\n' >/usr/bin/systemctl
        chmod +x /usr/bin/systemctl
        dpkg-query -s libc6 | grep -E '^(Package|Status|Architecture|Version|Maintainer|Description):' >/run/status
        cp /run/status /var/lib/dpkg/status
        echo ready
        exec cat
        """;

    private const string Package = """
        set -e
        rm -rf "$0" && mkdir -p "$0/tree/DEBIAN" "$0/tree/usr/sbin" && cd "$0"
        { printf '#!/bin/sh\nexec'; printf " '%s'" "$@"; echo ' "$@"'; } >tree/usr/sbin/clusterportal-agent
        chmod -R u=rwx,go=rx tree
        arch=$(dpkg --print-architecture)
        printf 'Package: clusterportal-agent\nVersion: 0.0.1\nArchitecture: %s\nMaintainer: a\nDescription: b\n' "$arch" >tree/DEBIAN/control
        dpkg-deb --build tree "clusterportal-agent_0.0.1_$arch.deb"
        sha256sum clusterportal* >SHA256SUMS
        """;

    private const string Traces = "ls -d /usr/sbin/clusterportal-agent /etc/clusterportal /var/lib/clusterportal-agent 2>/dev/null; true";

    [RootFact]
    public async Task It_installs_enrols_and_starts_once_and_refuses_a_second_identity()
    {
        await Child.RunAsync(0, ["sh", "-c", Package, portal.In("downloads"), .. AgentProgram.Command]);
        await portal.StartAsync("--PathBase", "/ha");
        var cluster = await portal.NewClusterAsync();
        var command = (await portal.TokenAsync(cluster, "lb1")).Command!;
        using var machine = await MachineAsync();
        Assert.Contains($"Enrolled as lb1 of cluster {cluster}", await OnAsync(machine, 0, command));
        Assert.Contains("enable --quiet --now clusterportal-agent", await OnAsync(machine, 0, "cat /run/systemctl.log"));
        const string Files = "cat /var/lib/clusterportal-agent/identity.json /etc/clusterportal/agent.conf";
        var before = await OnAsync(machine, 0, Files);
        Assert.Contains($"portal = {portal.Url}/ha", before);

        Assert.Contains("already enrolled", await OnAsync(machine, 0, command));
        var foreign = (await portal.TokenAsync(await portal.NewClusterAsync(), "lb1")).Command!;
        Assert.Contains($"already enrolled as \"lb1\" of cluster \"{cluster}\"", await OnAsync(machine, 1, foreign));
        Assert.Equal(before, await OnAsync(machine, 0, Files));

        using var other = await MachineAsync();
        var again = $"cat >/run/lb1.sh <<'END'\n{(await portal.TokenAsync(cluster, "lb1")).Script}\nEND\nsh /run/lb1.sh";
        Assert.Contains("is enrolled on another machine", await OnAsync(other, 1, again));
        Assert.Equal("", await OnAsync(other, 0, Traces));
        Assert.Contains("Enrolled as lb1", await OnAsync(other, 0, again + " --replace"));
    }

    [RootFact]
    public async Task Bad_input_is_explained_and_leaves_nothing()
    {
        await Child.RunAsync(0, ["sh", "-c", Package, portal.In("downloads"), "false"]);
        var cluster = await portal.NewClusterAsync();
        var (good, expired) = (await portal.TokenAsync(cluster, "lb1"), await portal.TokenAsync(cluster, "lb2"));
        await portal.ExpireAsync(expired);
        using var machine = await MachineAsync();
        async Task RefusedAsync(string command, string message)
        {
            Assert.Contains(message, await OnAsync(machine, 1, command));
            Assert.Equal("", await OnAsync(machine, 0, Traces));
        }

        var wrong = "sha256//" + Convert.ToBase64String(new byte[32]);
        await RefusedAsync(good.Command!.Replace(good.Fingerprint!, wrong, StringComparison.Ordinal), "copy a new command");
        await RefusedAsync(expired.Command!, "Create a new one. Nothing was changed.");
        await RefusedAsync(good.Command, "The agent is not left installed."); // this package's agent cannot enrol
        await Child.RunAsync(0, "truncate", "-s", "-100", Directory.GetFiles(portal.In("downloads"), "*.deb")[0]);
        await RefusedAsync(good.Command, "is truncated or damaged");
    }

    [Fact]
    public async Task A_name_reaches_the_agent_as_it_was_typed()
    {
        const string Name = "it's $(echo x) `y` \"z\" \\ ;!";
        var created = await portal.TokenAsync(await portal.NewClusterAsync(), Name, "probe");
        Assert.False(created.Installs);
        var echo = created.Command!.Replace("clusterportal-agent", "printf '[%s]'", StringComparison.Ordinal);
        Assert.Contains($"[--node][{Name}][--kind][probe]", await Child.RunAsync(0, "sh", "-c", echo));
    }

    private static Task<string> OnAsync(Child machine, int exitCode, string command) =>
        Child.RunAsync(exitCode, "nsenter", "--mount", "--target", $"{machine.Id}", "sh", "-c", command);

    private async Task<Child> MachineAsync()
    {
        var machine = new Child("unshare", "--mount", "--propagation", "private", "sh", "-c", Machine, portal.In("machine"));
        Assert.Equal("ready", await machine.SaysAsync(""));
        return machine;
    }
}
