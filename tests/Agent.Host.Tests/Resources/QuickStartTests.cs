using ClusterPortal.Agent.Host.Resources;
using ClusterPortal.Agent.Host.Resources.Kinds;
using ClusterPortal.Agent.Host.Tests.Programs;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Resources;

/// <summary>Which status calls a start leaves out or postpones.</summary>
public sealed class QuickStartTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly MemoryKernel _kernel = new(TimeProvider.System);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Needs", "/run")]
    public void A_standby_probe_replaces_the_probe_before_a_start(bool probed)
    {
        Directory.CreateDirectory(_folder["resource.d/test"]);
        var script = _folder.Script("resource.d/test/Thing", "echo $1 >>$0.calls; grep -q start $0.calls || exit 7");
        var resource = new OcfResource { Name = "thing", Provider = "test", Type = "Thing", MonitorIntervalMs = 600_000 };
        var kind = ResourceKinds.Of(resource, new KindSurroundings(_kernel, "a", 3) { OcfRoot = _folder.Path })!;
        var control = new ResourceControl(resource, kind, new ResourceHistory());
        if (probed)
            control.Ask(CancellationToken.None);
        Assert.Null(control.Start());
        Assert.Equal(["monitor", "start", "monitor"], File.ReadLines(script + ".calls").Where(call => call != "meta-data"));
    }

    [Fact]
    public async Task A_launched_resource_is_starting_until_its_confirmation_fails_even_without_a_monitor_interval()
    {
        var script = _folder.Script("service", "echo $1 >>$0.calls; test $1 != monitor || exit 3");
        var service = new CommandResource
        {
            Name = "s",
            Start = [script, "start"],
            Stop = [script, "stop"],
            Monitor = [script, "monitor"],
            MonitorIntervalMs = 0,
            StartTimeoutMs = 5_000,
        };
        using var runner = new ProgramRunner(_kernel, "a", () => 2, () => { }, TimeProvider.System);
        var (launched, confirmed) = (new TaskCompletionSource<Sentence?>(), new TaskCompletionSource<Sentence?>());
        runner.Launch("g", service, launched.SetResult);
        Assert.Null(await launched.Task.WaitAsync(TimeSpan.FromMinutes(2)));
        Assert.Equal(("start", GroupState.Starting), (File.ReadLines(script + ".calls").Last(), Assert.Single(runner.Reports).State));
        runner.Confirm("g", service, confirmed.SetResult);
        Assert.NotNull(await confirmed.Task.WaitAsync(TimeSpan.FromMinutes(2)));
        Assert.Equal(GroupState.Failed, Assert.Single(runner.Reports).State);
    }

    public void Dispose()
    {
        _kernel.Dispose();
        _folder.Dispose();
    }
}
