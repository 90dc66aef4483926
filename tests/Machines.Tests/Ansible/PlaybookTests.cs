using ClusterPortal.Machines.Tests.Services;
using Xunit.Abstractions;

namespace ClusterPortal.Machines.Tests.Ansible;

/// <summary>The packaged collection and the signed repository, on four guests that have no part of ClusterPortal.</summary>
[Trait("Suite", "soak")]
public sealed class PlaybookTests(ITestOutputHelper output) : IDisposable
{
    private const string Vip = "10.77.0.100", Failed = "failed";
    private const int Lb1 = 1, Lb2 = 2, Portal = 4;

    private static readonly string[] Names = ["lb1", "lb2", "web1", "web2"];

    private readonly SignedRepository _repository = new();
    private readonly MachineLab _lab = new(4, kernels: 2, lifeSeconds: 2400, hosts: Names);

    private Controller Controller => field ??= new(_lab, output);

    [RootFact]
    public void One_playbook_installs_a_pair_and_the_other_patches_it_under_traffic()
    {
        using var web = new Child("ip", "netns", "exec", _lab.Name, "busybox", "httpd", "-f", "-p", "8000", "-h", _repository.Path);
        foreach (var guest in _lab.Guests)
            _lab.Run(guest, File.ReadAllText(Controller.Files + "/guest.sh"));
        Controller.InstallCollection();

        Play(0, "deploy");
        using var client = new Services.Client(_lab.Name,
            () => $"{Services.Client.Get(Vip, "/", patienceMs: 10_000) ?? Failed} {Director()}");
        WaitForBalancing(client);
        Assert.DoesNotMatch("changed=[1-9]", Play(0, "deploy"));
        Patching_upgrades_and_reboots_every_node(client);
        Assert.DoesNotMatch("changed=[1-9]", Play(0, "patch", "--limit", "lb2"));
        Patching_stops_if_the_service_does_not_start_elsewhere(client);
    }

    public void Dispose()
    {
        _lab.Dispose();
        _repository.Dispose();
        Controller.Dispose();
    }

    /// <summary>The MAC address to which the calling thread's namespace sends the VIP's packets.</summary>
    private static string? Director() => File.ReadLines("/proc/thread-self/net/arp")
        .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries)).FirstOrDefault(entry => entry[0] == Vip)?[3];

    private void Patching_upgrades_and_reboots_every_node(Services.Client client)
    {
        const string Version = "dpkg-query -W clusterportal-agent";
        var (boots, newest) = (Boots(), _lab.Run(Lb1, Version));
        foreach (var guest in _lab.Guests)
            _lab.Run(guest, "sed -i '/^Package: clusterportal-agent$/,/^$/ s/^Version: .*/&~old/' /var/lib/dpkg/status");
        Assert.NotEqual(newest, _lab.Run(Lb1, Version));
        _lab.Run(Portal, "clusterportal move web lb1; clusterportal release web");
        WaitForBalancing(client);
        client.Restart();

        Play(0, "patch");
        WaitForBalancing(client);
        Assert.Empty(Boots().Intersect(boots, StringComparer.Ordinal));
        Assert.All(_lab.Guests, guest => Assert.Equal(newest, _lab.Run(guest, Version)));
        var answers = client.Answers.Select(answer => answer.Split(' ')).ToList();
        var failures = Enumerable.Range(0, answers.Count).Where(i => answers[i][0] == Failed).ToList();
        output.WriteLine($"{failures.Count} of {answers.Count} requests failed. The longest wait was {client.LongestGap}.");
        var move = Assert.Single(Enumerable.Range(1, answers.Count - 1), i => answers[i][1] != answers[i - 1][1]);
        Assert.All(failures, failure => Assert.InRange(failure, move - 1, move + 1));
    }

    private void Patching_stops_if_the_service_does_not_start_elsewhere(Services.Client client)
    {
        var boots = Boots();
        _lab.Run(Portal, """clusterportal edit --add '/groups/web/resources={"kind":"systemd","name":"app","unit":"only-lb2"}' """
            + "--allow stop --no-wait");
        _lab.Until(() => _lab.Try(Lb2, "systemctl is-active only-lb2") is not null, "the new resource has not started");
        Assert.Contains("The service did not move off lb2", Play(2, "patch", "--limit", "lb2", "-e", "clusterportal_always_reboot=true"));
        _lab.Until(() => _lab.Try(Lb2, "systemctl is-active only-lb2") is not null, "the group has not returned");
        WaitForBalancing(client);
        Assert.Equal(boots, Boots());
    }

    private List<string> Boots() => [.. _lab.Guests.Select(guest => _lab.Run(guest, "cat /proc/sys/kernel/random/boot_id"))];

    private void WaitForBalancing(Services.Client client)
    {
        var seen = client.Answers.Count;
        _lab.Until(() => client.Answers is var answers && answers.Count >= seen + 20
            && answers.TakeLast(20).Select(answer => answer.Split(' ')[0]).ToHashSet(StringComparer.Ordinal).SetEquals(["web1", "web2"]),
            "the client is not served by web1 and web2");
    }

    private string Play(int exitCode, string playbook, params string[] options) =>
        Controller.Play(exitCode, "inventory.yml", playbook, ["-e", "clusterportal_repository_key=" + _repository.Key, .. options]);
}
