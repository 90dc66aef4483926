using System.Globalization;
using ClusterPortal.Agent.Linux.Gate;
using ClusterPortal.Agent.Linux.Interop;

namespace ClusterPortal.Tests.Support;

/// <summary>Does to the tcx hooks of a namespace's interfaces what another program might. tc(8) cannot see them.</summary>
public static class TcxTool
{
    public static int CountPrograms(string host, string device) =>
        On(host, device, link => TrafficHooks.Both.Sum(hook => TcxHooks.Programs(link, hook).Length));

    public static IReadOnlyList<uint> ProgramIds(string host, string device, bool isIngress) =>
        On(host, device, link => TcxHooks.Programs(link, isIngress ? TrafficHook.Ingress : TrafficHook.Egress));

    /// <summary>Takes the agent's eBPF programs off an interface, however they are attached.</summary>
    public static void RemoveFilter(string host, string device)
    {
        Tool.InNamespace(host, $"if tc qdisc show dev {device} | grep -q clsact; then tc qdisc del dev {device} clsact; fi");
        On(host, device, link =>
        {
            TcxHooks.Remove(link, TrafficHook.Ingress);
            TcxHooks.Remove(link, TrafficHook.Egress);
            return true;
        });
    }

    /// <summary>Puts a program first that accepts every incoming packet. False: the kernel has no tcx.</summary>
    public static unsafe bool TryAcceptAll(string host, string device)
    {
        const int load = 5, attach = 8; // linux/bpf.h enum bpf_cmd
        const uint classifier = 3, tcxIngress = 46, before = 8;
        var assembler = new BpfAssembler();
        assembler.Return(0); // TCX_PASS
        var code = assembler.Finish();
        ulong noLicence = 0;
        fixed (ulong* start = code)
        {
            using var program = BpfCall.Open(load, [BpfCall.Pair(classifier, (uint)code.Length), (ulong)start, (ulong)&noLicence], "load");
            var descriptor = (uint)program.DangerousGetHandle();
            return On(host, device,
                link => BpfCall.Run(attach, [BpfCall.Pair((uint)link.Index, descriptor), BpfCall.Pair(tcxIngress, before)]) == 0);
        }
    }

    private static T On<T>(string host, string device, Func<HostLink, T> action)
    {
        var index = int.Parse(Tool.InNamespace(host, $"ip -o link show {device}").Split(':')[0], CultureInfo.InvariantCulture);
        using var thread = new NamespaceThread(host);
        var link = new HostLink(index, device, Loopback: false, Silent: false, Port: false, Ethernet: true, Veth: true);
        return thread.Run(() => action(link));
    }
}
