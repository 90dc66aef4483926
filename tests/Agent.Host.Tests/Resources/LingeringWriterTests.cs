using ClusterPortal.Agent.Host.Tests.Conditions;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Resources;

/// <summary>
/// An OCF agent whose stop only signals its daemon, which then writes 30 more lines to a shared file. It runs in a pair, because the
/// wait for a third node's probe could hide a start that comes too early.
/// </summary>
[Trait("Suite", "extended")]
public sealed class LingeringWriterTests : IDisposable
{
    private readonly SeparateHosts _hosts = new(2);

    private string SharedFile => _hosts.PathOf("written");

    [RootFact]
    public void A_move_never_has_two_writers()
    {
        StartPair();
        _hosts.Until(() => _hosts.TryReport(1) is { Groups: [{ State: GroupState.Started }] }, "a does not start the group");

        _hosts.Order(1, "standby");
        _hosts.Until(() => File.ReadLines(SharedFile).Contains("b"), "b does not write");
        _hosts.Until(() => !File.Exists(_hosts.Own(1, "running")), "the daemon on a does not end");

        var lines = File.ReadAllLines(SharedFile);
        Assert.Equal("a", lines[0]);
        Assert.Equal(0, lines.SkipWhile(writer => writer == "a").Count(writer => writer == "a"));
    }

    public void Dispose() => _hosts.Dispose();

    private void StartPair()
    {
        File.WriteAllText(SharedFile, "");
        foreach (var host in _hosts.Network.Hosts)
            File.WriteAllText(_hosts.Own(host, "name"), AgentCluster.NameOf(host) + "\n");
        Directory.CreateDirectory(_hosts.PathOf("ocf/resource.d/test"));
        ExecutableFile.Write(_hosts.PathOf("ocf/resource.d/test/Writer"), $"""
            #!/bin/sh
            cd {_hosts.Here}
            case $1 in
              start) rm -f signalled; touch running; setsid $0 daemon >/dev/null 2>&1 & ;;
              stop) touch signalled;;
              monitor) test -e running || exit 7;;
              daemon)
                until test -e signalled; do cat name >>{SharedFile}; sleep 0.1; done
                for line in $(seq 30); do cat name >>{SharedFile}; sleep 0.1; done
                rm running;;
            esac
            """);
        var enter = _hosts.Wrapper;
        _hosts.Wrapper = host => [.. enter(host), "env", "OCF_ROOT=" + _hosts.PathOf("ocf")];
        var writer = new OcfResource { Name = "writer", Provider = "test", Type = "Writer", StopTimeoutMs = 120_000 };
        var trio = SeparateHosts.Trio(new Group { Name = "web", Resources = [writer] });
        var patient = trio.Timing with { DeadtimeMs = 30_000 }; // a busy machine is no failure
        _hosts.StartAll(trio with { Nodes = [.. trio.Nodes.Take(2)], Timing = patient });
    }
}
