using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Conditions;

/// <summary>Node conditions and notify hooks with real agents, judged by who answers the client.</summary>
[Trait("Proves", "safety")]
public sealed class TrackingTests
{
    private static readonly IpResource Vip =
        new() { Name = "vip", Address = AgentCluster.Vip.ToString(), PrefixLength = 24, Interface = "eth0" };

    [RootFact]
    public void Scripts_files_and_interfaces_move_the_group_and_a_hook_that_hangs_delays_nothing()
    {
        using var hosts = new SeparateHosts(3);
        // "once" fails a single run, "hang" every run by its timeout.
        var script = $"cd {hosts.Here}; echo >>runs; test ! -e hang || sleep 600; ! rm once 2>/dev/null && test ! -e broken";
        hosts.Run(1, "ip link add uplink type veth peer name far; ip link set uplink up; ip link set far up");
        hosts.StartAll(SeparateHosts.Trio(new Group
        {
            Name = "web",
            Resources = [Vip],
            Conditions =
            [
                new ScriptCondition
                {
                    Name = "app",
                    Command = ["sh", "-c", script],
                    IntervalMs = 200,
                    TimeoutMs = 1_000,
                    Fall = 2,
                    Rise = 2,
                },
                new FileCondition { Name = "drain", Path = hosts.Here + "/drain", IntervalMs = 200 },
                new InterfaceCondition { Name = "uplink", Interface = "uplink", IntervalMs = 200, Nodes = ["a"] },
            ],
            Notify = [.. Enum.GetValues<NotifyEvent>().Select(on => new NotifyHook
            {
                On = on,
                Command = ["sh", "-c", $"echo $CLUSTERPORTAL_EVENT >>{hosts.Here}/roles; [ $CLUSTERPORTAL_EVENT != fault ] || sleep 600"],
                TimeoutMs = 600_000,
            })],
        }));
        hosts.WaitForOwner(1);

        File.WriteAllText(hosts.Own(1, "once"), "");
        hosts.Until(() => !File.Exists(hosts.Own(1, "once")), "the script does not run");
        var runs = hosts.Lines(1, "runs").Length;
        hosts.Until(() => hosts.Lines(1, "runs").Length > runs + 3, "the script does not run");
        hosts.WaitForOwner(1);
        Assert.Empty(hosts.Events(1, EventKind.GroupStopping));

        File.WriteAllText(hosts.Own(1, "hang"), "");
        hosts.WaitForOwner(2);
        hosts.WaitForStatus(1, "web app failing, rules this node out: took longer than 1000 ms");
        hosts.WaitForStatus(1, "web: a ruled-out (condition app); b chosen");
        hosts.Until(() =>
            hosts.Lines(1, "roles") is [.., "start", "fault"] && hosts.Lines(2, "roles") is [.., "stop", "start"], "hooks are missing");

        File.WriteAllText(hosts.Own(2, "drain"), "1\r\n");
        hosts.WaitForStatus(1, "waiting     web for no-candidate");
        hosts.WaitForOwner(0);
        File.Delete(hosts.Own(1, "hang"));
        hosts.WaitForOwner(1);

        File.Delete(hosts.Own(2, "drain"));
        hosts.Run(1, "ip link set far down");
        hosts.WaitForOwner(2);
        Assert.Empty(hosts.Lines(3, "runs").Concat(hosts.Lines(3, "roles")));
        Assert.Equal(0, hosts.Events(1, EventKind.GroupFailed).Count + hosts.Events(2, EventKind.GroupFailed).Count);
    }

    /// <summary>The resource is as the first release's import stored a vrrp_script.</summary>
    [RootFact]
    public void A_stored_track_script_is_a_condition()
    {
        using var hosts = new SeparateHosts(3);
        var stored = new CommandResource
        {
            Name = "check-app",
            Exclusive = false,
            Start = ["/bin/true"],
            Stop = ["/bin/true"],
            Monitor = ["/usr/bin/test", "!", "-e", hosts.Here + "/broken"],
            MonitorIntervalMs = 200,
        };
        hosts.StartAll(SeparateHosts.Trio(new Group { Name = "web", Resources = [stored, Vip], FailureTimeoutMs = 60_000 }));
        hosts.WaitForOwner(1);
        hosts.Ask(1, "standby");
        hosts.WaitForOwner(2);
        hosts.Ask(1, "online");
        hosts.WaitForOwner(1);

        Array.ForEach([1, 2], host => File.WriteAllText(hosts.Own(host, "broken"), ""));
        hosts.WaitForStatus(1, "a ruled-out (condition check-app); b ruled-out (condition check-app)");
        File.Delete(hosts.Own(2, "broken"));
        hosts.WaitForOwner(2);
        Assert.Equal(0,
            hosts.Network.Hosts.Sum(host => hosts.Events(host, EventKind.GroupBlocked).Count
                + hosts.Events(host, EventKind.GroupFailed).Count));
    }
}
