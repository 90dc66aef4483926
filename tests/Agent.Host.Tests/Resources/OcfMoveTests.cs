using ClusterPortal.Agent.Host.Tests.Conditions;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Resources;

/// <summary>Real agents move three OCF resources, which record their calls.</summary>
[Trait("Suite", "extended")]
public sealed class OcfMoveTests : IDisposable
{
    private static readonly string[] Names = ["x", "y", "z"];

    private readonly SeparateHosts _hosts = new(3);

    [RootFact]
    public void A_move_verifies_each_stop()
    {
        Start();
        _hosts.Until(() => Calls(2).Contains("monitor z"), "the standby does not probe");
        _hosts.Order(1, "standby");
        WaitForGroup(2);
        Assert.Contains("stop z, monitor z, stop y, monitor y, stop x, monitor x", Calls(1), StringComparison.Ordinal);
        Assert.Contains("start x, start y, start z", Calls(2), StringComparison.Ordinal);
    }

    [RootFact]
    public void The_stop_of_a_failed_resource_is_verified()
    {
        Start();
        File.Delete(_hosts.Own(1, "y"));
        WaitForGroup(2);
        Assert.Contains("stop y, monitor y", Calls(1), StringComparison.Ordinal);
    }

    public void Dispose() => _hosts.Dispose();

    /// <summary>Without the periodic monitors of running resources, which may come at any time.</summary>
    private string Calls(int host) => string.Join(", ", _hosts.Lines(host, "calls"));

    private void WaitForGroup(int host) =>
        _hosts.Until(() => _hosts.TryReport(host) is { Groups: [{ State: GroupState.Started }] }, $"host {host} does not start the group");

    private void Start()
    {
        Directory.CreateDirectory(_hosts.PathOf("ocf/resource.d/test"));
        ExecutableFile.Write(_hosts.PathOf("ocf/resource.d/test/Thing"), $"""
            #!/bin/sh
            cd {_hosts.Here}
            name=$OCF_RESOURCE_INSTANCE
            test $1 = meta-data || test "$OCF_RESKEY_CRM_meta_interval" != 0 || echo $1 $name >>calls
            case $1 in
              start) touch $name;;
              stop) rm -f $name;;
              monitor) test -e $name || exit 7;;
            esac
            """);
        var enter = _hosts.Wrapper;
        _hosts.Wrapper = host => [.. enter(host), "env", "OCF_ROOT=" + _hosts.PathOf("ocf")];
        var resources = Names.Select(name => new OcfResource { Name = name, Provider = "test", Type = "Thing" });
        var topology = SeparateHosts.Trio(new Group { Name = "web", Resources = [.. resources], MigrationThreshold = 1 });
        _hosts.StartAll(topology with { Timing = topology.Timing with { DeadtimeMs = 30_000 } }); // a busy machine is no failure
        WaitForGroup(1);
    }
}
