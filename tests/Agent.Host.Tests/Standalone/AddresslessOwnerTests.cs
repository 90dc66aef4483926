using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Tests.Standalone;

/// <summary>A network manager takes the owner's addresses, but leaves the carrier.</summary>
public sealed class AddresslessOwnerTests
{
    [RootFact]
    public void It_leaves_the_VIP_to_its_peer_and_can_take_over_after_the_repair() => LoseAddresses(namesInterface: true);

    [RootFact]
    [Trait("Suite", "soak")]
    public void So_it_does_if_the_VIP_names_no_interface() => LoseAddresses(namesInterface: false);

    private static void LoseAddresses(bool namesInterface)
    {
        // An IPv6 socket goes on sending without its address, so there the standby does not take over.
        using var pair = new ServingPair(ipv6: false);
        pair.Form();
        if (namesInterface)
            pair.Command(1, "edit --set /groups/vip/resources/vip1/interface=eth0 --allow interruption");
        pair.WaitForServer(1);

        pair.Run(1, "ip address flush dev eth0 scope global");
        pair.Until(() => pair.Holds(2) && !pair.Holds(1), "a does not leave the VIP to b");
        var starts = pair.Events(1, EventKind.GroupStarting).Count;
        pair.WaitForServer(2);
        var stoppedAt = pair.Report(1).UptimeMs;
        pair.Until(() => pair.Report(1).UptimeMs > stoppedAt + 8_000, "a's wait after a host fault does not pass");
        Assert.Equal(starts, pair.Events(1, EventKind.GroupStarting).Count);

        pair.Run(1, $"ip address add {pair.Address(1)}/{pair.Length} dev eth0");
        pair.WaitForStatus(1, "partition   a b (");
        pair.Network.Isolate(2);
        pair.WaitForServer(1);
    }
}
