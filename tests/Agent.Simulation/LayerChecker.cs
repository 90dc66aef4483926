using System.Net;

namespace ClusterPortal.Agent.Simulation;

/// <summary>
/// Each layer of the VIP filter by itself passes exactly the open VIPs, until the lease ends. Clients cannot tell while the other layer
/// drops the packet, and staging happens only with both.
/// </summary>
internal static class LayerChecker
{
    /// <summary>After VIPs were staged, opened or closed.</summary>
    public static void Check(Machine machine)
    {
        var (kernel, now) = (machine.Kernel, machine.Now);
        CheckAwake(machine);
        foreach (var vip in kernel.Filtered)
        {
            var due = kernel.Open.Contains(vip) && now < kernel.Until + kernel.Lateness;
            if (!kernel.Flushed && kernel.Nftables.Passes(vip, now) != due)
                throw Wrong("nftables", machine, vip, due);
            if (kernel.Ebpf?.Passes(vip, leased: now < kernel.Until) == !due)
                throw Wrong("eBPF", machine, vip, due);
        }
    }

    /// <summary>eBPF alone would let a closed VIP's packets in through another interface than its own.</summary>
    public static void CheckAwake(Machine machine)
    {
        if (machine.Kernel.Dormant && machine.Kernel.ClosedButSet() is { } vip)
            throw new InvariantException($"nftables on {machine.Name} is dormant while the closed VIP {vip} is set (invariant 2)");
    }

    private static InvariantException Wrong(string layer, Machine machine, IPAddress vip, bool due) =>
        new($"{layer} on {machine.Name} {(due ? "drops the open" : "passes the closed")} VIP {vip} (invariant 2)");
}
