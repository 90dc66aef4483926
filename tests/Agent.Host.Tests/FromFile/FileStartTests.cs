using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Tests.FromFile;

/// <summary>"Run from a file" in docs/changes.md: first starts, lost volumes and secrets.</summary>
public sealed class FileStartTests
{
    [RootFact]
    public void A_node_serves_alone_and_a_later_one_with_another_file_displaces_nothing()
    {
        using var hosts = new FileCluster(nodes: 2);
        hosts.Start(2);
        hosts.WaitForOwner(2);
        hosts.Until(() => hosts.Report(2).RevisionNumber > 1, "b does not confirm its file");

        hosts.WriteText(hosts.Text("other").Replace("10.88.0.50", "10.88.0.51", StringComparison.Ordinal), 1);
        hosts.Start(1);
        hosts.WaitForProblem(1, "until the same file is on b");
        Assert.Equal("first", hosts.DescriptionOn(1));
        Assert.Empty(hosts.Events(2, EventKind.GroupStopping));

        hosts.Write("first", 1);
        hosts.WaitUntilAllRun("first");
        hosts.PowerOff(2);
        hosts.WaitForOwner(1);
    }

    [RootFact]
    [Trait("Suite", "soak")]
    public void Three_nodes_that_start_together_with_different_files_choose_one_and_say_so()
    {
        using var hosts = new FileCluster(nodes: 3);
        foreach (var host in hosts.Network.Hosts)
        {
            hosts.Write($"of {host}", host);
            hosts.Start(host);
        }

        hosts.Until(() => hosts.Owner is not null, "nobody answers for the VIP");
        hosts.Until(() => hosts.Network.Hosts.DistinctBy(hosts.DescriptionOn).Count() == 1, "they stay apart");
        hosts.Until(() => hosts.Network.Hosts.All(host => (hosts.ProblemOf(host) is null) == (hosts.DescriptionOn(host) == $"of {host}")),
            "the nodes whose files have lost do not say so");

        hosts.Write("common", 1, 2, 3);
        hosts.WaitUntilAllRun("common");
        hosts.Until(() => hosts.Command(1, "status").Contains("Healthy", StringComparison.Ordinal), "a problem stays");
    }

    [RootFact]
    [Trait("Suite", "soak")]
    public void A_lost_volume_undoes_no_edit_and_containers_without_one_get_a_new_file_in_turn()
    {
        using var hosts = new FileCluster(nodes: 2);
        hosts.Form();
        hosts.Command(1, "edit --set /description=edited");
        hosts.WaitForProblem(1, "has changed since");
        hosts.LoseVolume(2);
        hosts.Start(2);
        hosts.WaitForProblem(2, "has changed since");
        Assert.Equal("edited", hosts.DescriptionOn(2));

        hosts.LoseVolume(2);
        hosts.Write("second", 2);
        hosts.Start(2);
        hosts.WaitForProblem(2, "until the same file is on a");
        hosts.LoseVolume(1);
        hosts.Write("second", 1);
        hosts.Start(1);
        hosts.WaitUntilAllRun("second");
        hosts.Until(() => hosts.Owner is not null, "nobody answers for the VIP");
    }

    [RootFact]
    public void Another_secret_starts_no_second_cluster()
    {
        using var hosts = new FileCluster(nodes: 2);
        hosts.Form();
        hosts.LoseVolume(2);
        hosts.WaitForOwner(1);
        File.WriteAllText(hosts.SecretOf(2), FileCluster.OtherSecret);
        hosts.Start(2);
        hosts.Until(() => hosts[2].HasExited, "b runs with another secret");
        Assert.Equal(ExitCodes.ConfigErrors, hosts[2].ExitCode);
        Assert.Contains("a sends the heartbeats of another cluster. Give every node the same secret", hosts.Logs());

        File.WriteAllText(hosts.SecretOf(2), "\uFEFF" + FileCluster.Secret.ReplaceLineEndings("\r\n"));
        hosts.Start(2);
        hosts.WaitUntilAllRun("first");

        hosts.PowerOff(2);
        File.WriteAllText(hosts.SecretOf(2), FileCluster.OtherSecret);
        hosts.Start(2);
        hosts.WaitForProblem(2, "is not the secret that this node started with");
        hosts.WaitForStatus(1, "2 of 2 votes");
        Assert.DoesNotContain(FileCluster.Secret.Trim(), hosts.Logs());
    }

    [RootFact]
    [Trait("Suite", "soak")]
    public void Of_three_new_nodes_only_the_one_with_another_secret_ends()
    {
        using var hosts = new FileCluster(nodes: 3);
        File.WriteAllText(hosts.SecretOf(1), FileCluster.OtherSecret);
        foreach (var host in hosts.Network.Hosts)
            hosts.Start(host);

        hosts.Until(() => hosts[1].HasExited, "a runs with another secret");
        hosts.WaitForOwner(2);
        Assert.False(hosts[3].HasExited);
    }

    [RootFact]
    public void A_first_start_from_bad_files_says_why_and_stores_nothing()
    {
        using var hosts = new FileCluster(nodes: 2);
        hosts.MountSmallDisk(1);
        var run = $"run --file {hosts.FileOf(1)} --secret-file {hosts.SecretOf(1)}";
        Assert.Contains("Give both", hosts.Command(1, $"run --file {hosts.FileOf(1)}", ExitCodes.Usage));
        var swapped = hosts.Command(1, $"run --file {hosts.SecretOf(1)} --secret-file {hosts.FileOf(1)}", ExitCodes.ConfigErrors);
        Assert.DoesNotContain(FileCluster.Secret[..16], swapped);

        hosts.WriteText(hosts.Text("first") + "  - { kind: systemd, name: db, unit: db.service }\n  takeover: timeout\n", 1);
        Assert.Contains("Put it on a disk or a volume", hosts.Command(1, run, ExitCodes.ConfigErrors));
        hosts.WriteText(hosts.Text("first").Replace("10.88.1.1", "10.88.1.9", StringComparison.Ordinal), 1);
        Assert.Contains("This host is no node", hosts.Command(1, run, ExitCodes.Failed));
        File.WriteAllText(hosts.SecretOf(1), "change-me\n");
        Assert.Contains("has 9 bytes, and needs 32", hosts.Command(1, run, ExitCodes.ConfigErrors));
        Assert.Empty(Directory.GetFileSystemEntries(hosts.StateOf(1)));
    }
}
