namespace ClusterPortal.Agent.Simulation;

/// <summary>Resets its machine unless the agent feeds it, which it may do only while the core says so.</summary>
internal static class Watchdog
{
    public static void Arm(Cluster cluster, Machine machine, TimeSpan timeout)
    {
        var clock = machine.Clock;
        var fed = machine.Now;
        Look();

        void Look()
        {
            if (machine.Clock != clock || !machine.Powered)
                return;
            if (machine.Agent is { Alive: true, Paused: false } agent && agent.Core.MayFeedWatchdog(machine.Now))
                (fed, timeout) = (machine.Now, agent.Core.WatchdogInForce);
            if (machine.Now - fed < timeout)
            {
                cluster.Scheduler.After(timeout / 10, Look);
                return;
            }

            cluster.Trace.Write(machine.Name, $"WATCHDOG");
            machine.PowerOff();
            cluster.Scheduler.After(cluster.Troubles.RebootAfter ?? TimeSpan.FromSeconds(20), () => machine.PowerOn(ratePpm: 0));
        }
    }
}
