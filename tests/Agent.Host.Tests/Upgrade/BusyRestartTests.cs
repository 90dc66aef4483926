using ClusterPortal.Agent.Host.Tests.Conditions;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Upgrade;

/// <summary>A restart in place, as a package makes it, while a service of the node is slow to stop.</summary>
[Trait("Suite", "extended")]
public sealed class BusyRestartTests : IDisposable
{
    private readonly SeparateHosts _hosts = new(3);

    public void Dispose() => _hosts.Dispose();

    [RootFact]
    public void A_restart_waits_for_a_stop_that_outlasts_the_handover()
    {
        var running = $"{_hosts.Here}/on";
        var service = new CommandResource
        {
            Name = "app",
            Start = ["touch", running],
            Stop = ["sh", "-c", $"test -e {running} || exit 0; sleep 20; rm {running}"],
            Monitor = ["sh", "-c", $"test -e {running} || exit 3"],
            StopTimeoutMs = 60_000,
        };
        _hosts.StartAll(SeparateHosts.Trio(new Group { Name = "web", Resources = [service] }));
        _hosts.Until(() => _hosts.TryReport(1)?.Groups is [{ State: GroupState.Started }], "the group does not start on a");
        _hosts.Command(1, "move web b --no-wait");
        _hosts.Until(() => _hosts.TryReport(1)?.Groups is [{ State: GroupState.Stopping }], "the group does not stop on a");

        var said = _hosts.Command(1, "restart");

        Assert.Contains("waits until web has started or stopped", said);
        _hosts.Until(() => _hosts.TryReport(2)?.Groups is [{ State: GroupState.Started }], "the group does not start on b");
    }
}
