using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats;
using ClusterPortal.Shared.Topology;
using Xunit.Abstractions;

namespace ClusterPortal.Machines.Tests.Services;

/// <summary>A virtual machine on the hosts of docs/guides/virtual-machine.md, judged by what it sends itself.</summary>
public sealed class VirtualMachineTests(ITestOutputHelper output)
{
    private const string Booted = "booted", Guide = "virtual-machine";

    [RootFact]
    public void The_example_migrates_live_or_restarts_after_fencing() => Suffer(imported: null, Enum.GetValues<Fault>());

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
        using var cluster = new GuideCluster(Guide, output);
        using var machine = Start(cluster);
        WaitForMachine(cluster, machine);
        var from = machine.Answers[^1];
        var to = cluster.Topology.Nodes.First(n => n.Name != from).Name;
        machine.Restart();

        cluster.Run(from, $"virsh migrate --live vm1 qemu+ssh://{to}/system");
        cluster.Until(() => cluster.Runs(to, "vm1") && cluster.Warns(to, NodeWarning.CopyAdopted),
            $"{to} has not adopted the machine");
        cluster.Until(() => machine.Steady == to, $"the machine does not run on {to}");
        Assert.Equal([from, to], machine.Turns);
        Assert.Null(cluster.Try(from, "pgrep qemu-system"));
    }

    internal static Client Start(GuideCluster cluster)
    {
        cluster.Start();
        var owner = cluster.Topology.Nodes.Single(node => cluster.Runs(node.Name, "vm1")).Name;
        cluster.Run(owner, BeaconMachine.Install(cluster.BeaconAddress));
        cluster.Insist(owner, "virsh domstate vm1 | grep running");
        cluster.Run(owner, $"{GuestCluster.Unit} cleanup vm1");
        return Client.OfBeacons(cluster, (host, sent) => sent is [0] ? Booted : host);
    }

    /// <summary>The hosts, their cables and their power switches stay those of the guide.</summary>
    private static void Replace(GuideCluster cluster, ClusterTopology imported)
    {
        var guide = cluster.Topology;
        imported = imported with { Name = guide.Name, Nodes = guide.Nodes, Paths = guide.Paths, FenceDevices = guide.FenceDevices };
        cluster.Apply("kvm1", guide with { Groups = [] });
        foreach (var node in guide.Nodes)
            cluster.Insist(node.Name, "! systemctl is-active o2cb");
        cluster.Apply("kvm1", CanonicalJson.Read(CanonicalJson.Write(imported).Replace("/dev/disk/by-id/scsi-san-images", "/dev/sdc")));
    }

    internal static void WaitForMachine(GuideCluster cluster, Client machine) => cluster.Until(
        () => cluster.Topology.Nodes.All(n => cluster.Runs(n.Name, "storage")) && machine.Steady is { } host && cluster.Runs(host, "vm1"),
        "the storage or the virtual machine does not run");

    private void Suffer(ClusterTopology? imported, params Fault[] faults)
    {
        using var cluster = new GuideCluster(Guide, output);
        using var machine = Start(cluster);
        if (imported is not null)
            Replace(cluster, imported);
        var nodes = cluster.Topology.Nodes.Select(n => n.Name).ToList();
        foreach (var fault in faults)
        {
            WaitForMachine(cluster, machine);
            var from = machine.Answers[^1];
            machine.Restart();
            if (fault is Fault.PowerCut)
                CutPowerWhileFencingFails(cluster, from, [.. nodes.Where(n => n != from)]);
            else
                cluster.Cause(fault, from);
            cluster.Until(() => machine.Steady is { } host && host != from, $"the virtual machine has not moved ({fault})");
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
    private static void CutPowerWhileFencingFails(GuideCluster cluster, string host, List<string> others)
    {
        const string Agent = "/usr/sbin/fence_redfish";
        others.ForEach(n => cluster.Run(n, $"mv {Agent} /root; printf '#!/bin/sh\\ncat >>/root/asked; exit 1' >{Agent}; chmod +x {Agent}"));
        cluster.Cause(Fault.PowerCut, host);
        cluster.Until(() => others.Exists(n => cluster.Try(n, "test $(grep -c action=off /root/asked) -ge 3") is not null),
            "fencing is not tried again");
        Assert.DoesNotContain(others.SelectMany(n => cluster.Report(n)!.Groups), g => g is { Group: "vm1", State: not GroupState.Stopped });
        others.ForEach(n => cluster.Run(n, $"mv /root/fence_redfish {Agent}; sync"));
    }
}
