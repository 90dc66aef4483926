using System.Collections.Concurrent;
using System.Net.NetworkInformation;
using ClusterPortal.Agent.Core;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Host.Events;
using ClusterPortal.Agent.Host.Scheduling;
using ClusterPortal.Agent.Host.Vips;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Agent.Linux.Memory;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterPortal.Agent.Host.Resources;

/// <summary>An address is taken and given back in a kernel that is in memory, so that the first real takeover finds its code ready: that saves milliseconds.</summary>
internal static class TakeoverRehearsal
{
    private static readonly TimeSpan Longest = TimeSpan.FromSeconds(1);

    public static void Play()
    {
        using var loop = new BlockingCollection<Action>();
        using var kernel = new MemoryKernel(TimeProvider.System, new Link(1, "eth0", new PhysicalAddress([2, 0, 0, 0, 0, 1]), Up: true, Carrier: true, Loopback: false));
        using var events = new EventLog(() => throw new IOException("nothing is written"), new HybridClock(TimeProvider.System), TimeProvider.System, NullLogger.Instance);
        var lease = new LeaseClock { End = LeaseClock.Now + TimeSpan.FromHours(1) };
        using var keeper = new AddressKeeper(kernel, lease, events, NullLogger<AddressKeeper>.Instance);
        using var programs = new ProgramRunner(kernel, "", () => 1, () => { }, TimeProvider.System);
        var gate = new AddressGate(new KernelFilter(kernel.Gate, NullLogger<KernelFilter>.Instance), lease, events);
        var ended = false;
        var runner = new GroupRunner(lease, gate, keeper, programs, new RunnerPorts(loop.Add, _ => ended = true, (_, _) => { }));
        runner.Start(new StartGroup("g", 1, lease.End, [new IpResource { Name = "ip", Address = "192.0.2.1", Interface = "eth0", ArpBurst = 1 }]));
        Wait();
        gate.Renew(lease.End);
        ended = false;
        runner.Stop(new StopGroup("g", 2, "ordered"));
        Wait();

        // What the threads around it hand back, until the runner has answered.
        void Wait()
        {
            while (!ended && loop.TryTake(out var action, Longest))
                action();
        }
    }
}
