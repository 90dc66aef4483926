using ClusterPortal.Agent.Host.Tests.Programs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Fencing;

/// <summary>The distribution's fence_azure_arm, in an empty network namespace. A mock replaces its library for the cloud.</summary>
public sealed class NetworkFencingTests : IDisposable
{
    // With network fencing the machine is still running when the agent reports off.
    private const string Cloud = """
        import runpy, sys
        from types import SimpleNamespace as Item
        log = __file__ + ".log"
        def done(): return open(log).read().split()
        def do(step): open(log, "a").write(step + "\n")
        def power(): return "stopped" if done()[-1:] == ["stop"] and "block" not in done() else "running"
        machines = Item(
            get=lambda *_: Item(instance_view=Item(statuses=[Item(code="PowerState/" + power())])),
            begin_power_off=lambda *_, **__: do("stop"), begin_start=lambda *_: do("start"))
        sys.modules["azure_fence"] = Item(
            get_azure_config=lambda _: Item(RGName="dummy"),
            get_azure_compute_client=lambda _: Item(virtual_machines=machines),
            get_azure_network_client=lambda _: None,
            get_network_state=lambda *_: "off" if done().count("block") > done().count("unblock") else "on",
            set_network_state=lambda *call: do(call[-1]))
        runpy.run_path("/usr/sbin/fence_azure_arm", run_name="__main__")
        """;

    private readonly TemporaryFolder _folder = new();

    [RootFact]
    public async Task A_blocked_network_stays_blocked() =>
        Assert.Equal(["block", "stop"], await FenceAsync("fence_azure_arm", ("network-fencing", "true")));

    [RootFact]
    public async Task So_does_one_that_an_unknown_agent_has_blocked() =>
        Assert.Equal(["block", "stop"], await FenceAsync("fence_unknown", ("network_fencing", "true")));

    [RootFact]
    public async Task Without_network_fencing_the_machine_is_started_again() =>
        Assert.Equal(["stop", "start"], await FenceAsync("fence_azure_arm"));

    public void Dispose() => _folder.Dispose();

    private async Task<string[]> FenceAsync(string agent, params (string Name, string Value)[] parameters)
    {
        var cloud = _folder["cloud.py"];
        await File.WriteAllTextAsync(cloud, Cloud);
        await File.WriteAllTextAsync(cloud + ".log", "");
        Assert.Null(await Fencer.FenceAsync([new FenceDevice
        {
            Name = "cloud",
            Agent = _folder.Script(agent, $"exec unshare --net /usr/bin/python3 {cloud}"),
            Nodes = ["b"],
            Attempts = 1,
            Parameters = parameters.ToDictionary(p => p.Name, p => p.Value, StringComparer.Ordinal),
        }]));
        return await File.ReadAllLinesAsync(cloud + ".log");
    }
}
