using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats;
using ClusterPortal.Shared.Topology;
using Xunit.Abstractions;

namespace ClusterPortal.Machines.Tests.Services;

/// <summary>A virtual machine on OCFS2, judged by what it sends itself.</summary>
public sealed class VirtualMachineTests(ITestOutputHelper output)
{
    private const string Booted = "booted";

    [RootFact]
    public void The_example_migrates_live_or_restarts_after_fencing() =>
        Suffer(ExampleCluster.Example("kvm-ocfs2"), Enum.GetValues<Fault>());

    [RootFact]
    public void The_imported_Pacemaker_cluster_does_so_too()
    {
        var files = Directory.GetFiles(Path.Combine(MachineLab.Repository, "tests/Shared.Tests/Fixtures/pacemaker-kvm-ocfs2"))
            .Select(path => new ImportFile(Path.GetFileName(path), File.ReadAllBytes(path)))
            .Append(new ImportFile("hosts", "192.0.2.11 kvm1\n192.0.2.12 kvm2\n192.0.2.13 kvm3\n"u8.ToArray()));
        Suffer(Importer.Read(new ImportRequest { Name = "kvm", Files = [.. files] }).Topology!, Fault.Standby, Fault.PowerCut);
    }

    [RootFact]
    public void A_machine_that_is_migrated_by_hand_is_adopted_and_not_booted_again()
    {
        using var cluster = new ExampleCluster(ExampleCluster.Example("kvm-ocfs2"), output);
        using var machine = Start(cluster);
        WaitForMachine(cluster, machine);
        var from = machine.Answers[^1];
        var to = cluster.Topology.Nodes.First(n => n.Name != from).Name;
        machine.Restart();

        cluster.Run(from, $"virsh migrate --live vm1 qemu+ssh://{to}/system");
        cluster.Lab.Until(() => cluster.Runs(to, "vm1") && cluster.Warns(to, NodeWarning.CopyAdopted),
            $"{to} has not adopted the machine");
        cluster.Lab.Until(() => machine.Steady == to, $"the machine does not run on {to}");
        Assert.Equal([from, to], machine.Turns);
        Assert.Null(cluster.Try(from, "pgrep qemu-system"));
    }

    private static Client Start(ExampleCluster cluster)
    {
        foreach (var node in cluster.Topology.Nodes)
            cluster.Lab.Copy(cluster.GuestOf(node.Name), "/root/.ssh", MachineLab.SshKey);
        cluster.Prepare(_ => KvmHosts.Host);
        cluster.Run("kvm1", KvmHosts.Storage);
        var machine = Client.OfBeacons(cluster, (host, sent) => sent is [0] ? Booted : host);
        cluster.Start();
        return machine;
    }

    private static void WaitForMachine(ExampleCluster cluster, Client machine) => cluster.Lab.Until(
        () => cluster.Topology.Nodes.All(n => cluster.Runs(n.Name, "storage")) && machine.Steady is { } host && cluster.Runs(host, "vm1"),
        "the storage or the virtual machine does not run");

    private void Suffer(ClusterTopology topology, params Fault[] faults)
    {
        using var cluster = new ExampleCluster(topology, output);
        using var machine = Start(cluster);
        var nodes = topology.Nodes.Select(n => n.Name).ToList();
        foreach (var fault in faults)
        {
            WaitForMachine(cluster, machine);
            var from = machine.Answers[^1];
            machine.Restart();
            if (fault is Fault.PowerCut)
                CutPowerWhileFencingFails(cluster, from, [.. nodes.Where(n => n != from)]);
            else
                cluster.Cause(fault, from);
            cluster.Lab.Until(() => machine.Steady is { } host && host != from, $"the virtual machine has not moved ({fault})");
            var (to, planned) = (machine.Answers[^1], fault is Fault.Standby or Fault.CleanPowerOff);
            Assert.Equal(planned ? [from, to] : [from, Booted, to], machine.Turns);
            Assert.True(planned || cluster.WasOff(from), $"{from} was not fenced");
            cluster.Say($"{fault}: down for {machine.LongestGap.TotalSeconds:F1} s");

            machine.Restart();
            cluster.Repair(fault, from);
            cluster.WaitUntilWhole();
            Assert.DoesNotContain(Booted, machine.Answers);
        }
    }

    /// <summary>A host without power looks the same whether or not it was fenced, so only a fencing that fails shows the order.</summary>
    private static void CutPowerWhileFencingFails(ExampleCluster cluster, string host, List<string> others)
    {
        const string Agent = "/usr/sbin/fence_machines";
        others.ForEach(n => cluster.Run(n, $"mv {Agent} /root; printf '#!/bin/sh\\ncat >>/root/asked; exit 1' >{Agent}; chmod +x {Agent}"));
        cluster.Cause(Fault.PowerCut, host);
        cluster.Lab.Until(() => others.Exists(n => cluster.Try(n, "test $(grep -c action=off /root/asked) -ge 3") is not null),
            "fencing is not tried again");
        Assert.DoesNotContain(others.SelectMany(n => cluster.Report(n)!.Groups), g => g is { Group: "vm1", State: not GroupState.Stopped });
        others.ForEach(n => cluster.Run(n, $"mv /root/fence_machines {Agent}; sync"));
    }
}
