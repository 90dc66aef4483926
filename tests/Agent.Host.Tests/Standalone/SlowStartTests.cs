using ClusterPortal.Agent.Host.State;

namespace ClusterPortal.Agent.Host.Tests.Standalone;

[Trait("Suite", "soak")]
public sealed class SlowStartTests
{
    [RootFact]
    public async Task A_join_right_after_init_is_answered_although_the_first_probe_is_slow()
    {
        using var pair = new AgentCluster(2);
        await File.WriteAllTextAsync(pair.PathOf("slow.yaml"), """
            name: slow
            quorum: { policy: two-node, acceptSplitRisk: true }
            paths: [{ name: lan, kind: unicast }]
            nodes:
              - { name: a, addresses: [{ path: lan, address: 10.88.0.1 }] }
              - { name: b, addresses: [{ path: lan, address: 10.88.0.2 }] }
            groups:
              - name: slow
                takeover: timeout
                resources:
                  - kind: command
                    name: slow
                    start: [/bin/true]
                    stop: [/bin/true]
                    monitor: [/bin/sh, -c, "sleep 15; exit 7"]
                    monitorTimeoutMs: 60000
            """);
        // init starts the agent only under systemd and in the default directory. This systemctl leaves the start to the test.
        await File.WriteAllTextAsync(pair.PathOf("init"), $"""
            for folder in /run /var/lib /usr/local/sbin; do mount -t tmpfs -o mode=755 tmpfs $folder; done
            mkdir -p -m 700 /run/systemd/system {pair.StateOf(1)} {StateDirectory.DefaultPath}
            mount --bind {pair.StateOf(1)} {StateDirectory.DefaultPath}
            install /dev/stdin /usr/local/sbin/systemctl <<END
            #!/bin/sh
            touch {pair.PathOf("enabled")}
            until test -e {pair.StateOf(1)}/control.sock; do sleep 0.1; done
            END
            PATH=/usr/local/sbin:$PATH {string.Join(' ', AgentProgram.Command)} init --node a -f {pair.PathOf("slow.yaml")}
            """);
        var init = Task.Run(() => pair.Run(1, $"unshare --mount sh -e {pair.PathOf("init")}"));
        await Wait.UntilAsync(() => init.IsCompleted || File.Exists(pair.PathOf("enabled")));
        pair.Start(1);

        Assert.Contains("The agent runs.", await init);
        Assert.Contains("This host is b", pair.Command(2, $"join < {pair.StateOf(1)}/standalone/join-secret"));
    }
}
