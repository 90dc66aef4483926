using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Tests.FromFile;

/// <summary>"Run from a file" in docs/changes.md: files that change.</summary>
public sealed class FileChangeTests
{
    [RootFact]
    public void A_new_file_is_applied_and_a_broken_refused_or_old_one_changes_nothing()
    {
        using var hosts = new FileCluster(nodes: 2);
        hosts.Form();
        var owner = hosts.Owner;

        hosts.Write("second", 1);
        hosts.WaitForProblem(2, "has changed since");
        hosts.Write("second", 2);
        hosts.WaitUntilAllRun("second");

        hosts.WriteText(hosts.Text("third") + "  preferences: [{ node: x, score: 1 }]\n", 2);
        hosts.WaitForProblem(2, "cluster-2.yaml:13:");
        Assert.Matches("b warns: file-not-applied .* There is no node x", hosts.Command(1, "status"));
        hosts.WriteText(hosts.Text("third") + "  disabled: true\n", 2);
        hosts.WaitForProblem(2, "--allow stop");
        hosts.Write("first", 2);
        hosts.WaitForProblem(2, "until the same file is on a");
        Assert.Equal("second", hosts.DescriptionOn(1));

        hosts.Write("first", 1);
        hosts.WaitUntilAllRun("first");
        Assert.Equal(owner, hosts.Owner);
        Assert.Empty(hosts.Network.Hosts.SelectMany(host => hosts.Events(host, EventKind.GroupStopping)));
    }

    [RootFact]
    [Trait("Suite", "soak")]
    public void A_node_that_restarts_applies_a_new_file_but_no_old_one_and_runs_with_none()
    {
        using var hosts = new FileCluster(nodes: 3);
        hosts.Form();
        hosts.PowerOff(3);
        hosts.Write("second", 1, 2);
        hosts.WaitForProblem(1, "--without c");
        hosts.Start(3);
        hosts.WaitForProblem(3, "has changed since");
        Assert.Equal("second", hosts.DescriptionOn(3));

        hosts.Write("second", 3);
        hosts.WaitUntilAllRun("second");
        hosts.PowerOff(3);
        hosts.Write("third", 3);
        hosts.Start(3);
        hosts.Until(() => hosts.DescriptionOn(1) == "third", "the file is not applied at the start");

        hosts.PowerOff(2);
        File.Delete(hosts.FileOf(2));
        File.Delete(hosts.SecretOf(2));
        hosts.Start(2);
        hosts.WaitForProblem(2, "cannot be read");
        hosts.WaitForStatus(2, "3 of 3 votes");

        hosts.Command(3, "restart");
        hosts.Write("fourth", 3);
        hosts.Until(() => hosts.DescriptionOn(1) == "fourth", "the file is not followed after a restart in place");
    }

    [RootFact]
    [Trait("Suite", "soak")]
    public void A_file_that_loses_the_service_is_undone_once()
    {
        using var hosts = new FileCluster(nodes: 2);
        hosts.Form();
        var failing = "  - { kind: command, name: app, exclusive: false, start: [/bin/false], stop: [/bin/true] }\n";
        var harmful = hosts.Text("harmful").Replace("  resources:\n", "  resources:\n" + failing, StringComparison.Ordinal);

        hosts.WriteText(harmful, 1);
        hosts.WaitForProblem(1, "rolled the change back");
        var undo = hosts.Report(1).RevisionNumber;
        hosts.WriteText(harmful, 2);
        hosts.WaitForProblem(2, "has changed since");
        hosts.Until(() => hosts.Owner is not null, "nobody answers for the VIP");
        Assert.Equal(undo, hosts.Report(2).RevisionNumber);

        hosts.Write("first", 1, 2);
        hosts.WaitUntilAllRun("first");
    }

    [RootFact]
    [Trait("Suite", "soak")]
    public void A_file_grows_a_cluster_from_one_node_to_three()
    {
        using var hosts = new FileCluster(nodes: 3);
        hosts.WriteText(hosts.Text("first", nodes: 1), 1);
        hosts.Start(1);
        hosts.WaitForOwner(1);

        hosts.Write("three", 2, 3);
        hosts.Start(2);
        hosts.Start(3);
        hosts.WaitForStatus(3, "votes");
        hosts.Write("three", 1);
        hosts.WaitUntilAllRun("three");
        hosts.WaitForStatus(1, "3 of 3 votes");
        hosts.PowerOff(1);
        hosts.WaitForOwner(2);
    }
}
