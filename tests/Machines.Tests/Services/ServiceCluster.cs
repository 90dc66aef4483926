using System.Text.Json;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Xunit.Abstractions;
using static ClusterPortal.Machines.Tests.GuestCluster;

namespace ClusterPortal.Machines.Tests.Services;

/// <summary>The faults that a node can suffer and what its agent reports, whichever lab supplies the machines.</summary>
internal abstract class ServiceCluster(ITestOutputHelper output) : IDisposable
{
    private string _bootBeforeFault = "";

    public ClusterTopology Topology { get; protected set; } = null!;

    /// <summary>The network namespace from which clients ask.</summary>
    public abstract string ClientNetwork { get; }

    /// <summary>The network namespace of the bridges.</summary>
    public abstract string Switches { get; }

    /// <summary>Where <see cref="Client.OfBeacons"/> listens.</summary>
    public abstract string BeaconAddress { get; }

    protected abstract string VipSwitch { get; }

    /// <param name="number">The last of its address on the control network.</param>
    public abstract string NodeOf(int number);

    /// <summary>Runs shell lines that must all succeed, and returns their output.</summary>
    public abstract string Run(string node, string lines);

    /// <summary>Null when it fails, or the node does not answer.</summary>
    public abstract string? Try(string node, string line);

    /// <summary>Plugs in or pulls every cable that carries heartbeats.</summary>
    public abstract void Connect(string node, bool connected);

    public abstract bool IsOn(string node);

    public abstract void PowerOff(string node);

    public abstract void PowerOn(string node);

    /// <summary>A failure shows the end of each node's journal.</summary>
    public abstract void Until(Func<bool> condition, string otherwise);

    public abstract void Dispose();

    public void Insist(string node, string line) => Until(() => Try(node, line) is not null, $"\"{line}\" fails on {node}");

    /// <summary>Every node is in the view and holds a lease, and none of its groups is on its way.</summary>
    public void WaitUntilWhole() => Until(
        () => Topology.Nodes.All(n => Report(n.Name) is { Membership: { MayRun: true } view } report
            && view.ViewMembers.Count == Topology.Nodes.Count
            && report.Groups.All(g => g.State is GroupState.Started or GroupState.Stopped)),
        "the cluster is not whole");

    public NodeReport? Report(string node) =>
        Try(node, $"{Unit} status --json") is { } json ? JsonSerializer.Deserialize(json, ContractJson.Default.NodeReport) : null;

    public bool Runs(string node, string group) =>
        Report(node)?.Groups.Any(g => g.Group == group && g.State == GroupState.Started) == true;

    public bool Warns(string node, string code) => Report(node)?.Warnings.Any(w => w.StartsWith(code, StringComparison.Ordinal)) == true;

    /// <summary>Whether the node has lost its power since the fault began.</summary>
    public bool WasOff(string node) => !IsOn(node) || BootOf(node) != _bootBeforeFault;

    public void Cause(Fault fault, string node)
    {
        _bootBeforeFault = BootOf(node)!;
        switch (fault)
        {
            case Fault.Standby: Run(node, $"{Unit} standby --no-wait"); break;
            case Fault.CleanPowerOff: Try(node, "systemctl start --no-block --job-mode=replace-irreversibly poweroff.target"); break;
            case Fault.PowerCut: PowerOff(node); break;
            case Fault.HungAgent: Run(node, $"systemctl kill --kill-whom=main --signal=STOP {Unit}"); break;
            case Fault.Partition: Connect(node, connected: false); break;
        }
    }

    public void Repair(Fault fault, string node)
    {
        if (fault == Fault.CleanPowerOff)
            Until(() => !IsOn(node), $"{node} has not powered off");
        // The fence device switches the node on again, with its cable plugged in.
        if (Topology.FenceDevices.Count == 0 || fault is Fault.Standby or Fault.CleanPowerOff)
        {
            switch (fault)
            {
                case Fault.Standby: Run(node, $"{Unit} online"); break;
                case Fault.HungAgent: Run(node, $"systemctl kill --kill-whom=main --signal=CONT {Unit}"); break;
                case Fault.Partition: Connect(node, connected: true); break;
                default: PowerOn(node); break;
            }
        }

        Until(() => IsOn(node), $"{node} stays off");
        Insist(node, "systemctl is-system-running --wait | grep -E 'running|degraded'");
    }

    /// <summary>Counts the machines that answer a broadcast ARP request.</summary>
    public void AssertOneOwner(string vip)
    {
        var replies = InSwitches($"busybox arping -b -c 3 -I {VipSwitch} {vip}").Split('\n')
            .Where(line => line.Contains("reply from", StringComparison.Ordinal));
        Assert.Single(replies.Select(line => line.Split('[', ']')[1]).Distinct());
    }

    public void Say(string line) => output.WriteLine($"{DateTime.UtcNow:HH:mm:ss} {line}");

    public string? BootOf(string node) => Try(node, "cat /proc/sys/kernel/random/boot_id");

    protected string InSwitches(string line) => Tool.Run("nsenter", "--net=" + Path.Combine("/run/netns", Switches), "sh", "-c", line);
}
