using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Host.Resources;
using ClusterPortal.Agent.Host.Resources.Kinds;
using ClusterPortal.Agent.Host.Tests.Programs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Resources;

/// <summary>"Not installed" means stopped only for what never ran here.</summary>
[Trait("Needs", "/run")]
public sealed class NotInstalledTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly MemoryKernel _kernel = new(TimeProvider.System);
    private readonly ResourceHistory _history = new();
    private string _script = "";

    public static TheoryData<string, int?> Faults => new() { { "ocf", 5 }, { "ocf", 2 }, { "ocf", null }, { "lsb", 5 }, { "lsb", null } };

    [Theory]
    [MemberData(nameof(Faults))]
    public void What_was_started_is_not_stopped_by_losing_its_tools(string kind, int? code)
    {
        var control = Control(kind);
        Assert.Null(control.Start());
        Break(code);
        Assert.NotNull(control.Stop(default));
        Assert.NotNull(control.Clear(out _, default));
        Assert.NotNull(control.Start());
        Assert.NotNull(control.Stop(default));
        Assert.Null(Control(kind, stopTimeoutMs: 60_000).Stop(default));
        Assert.False(File.Exists(_script + ".on"));
    }

    [Theory]
    [MemberData(nameof(Faults))]
    public void A_node_that_cannot_run_it_takes_part_and_a_start_there_does_not_block(string kind, int? code)
    {
        var control = Control(kind, stopTimeoutMs: 60_000);
        Break(code);
        Assert.Null(control.Clear(out _, default));
        Assert.NotNull(control.Start());
        Assert.Null(control.Stop(default));
    }

    [Fact]
    public void What_a_probe_found_running_needs_a_real_stop()
    {
        var control = Control("ocf");
        File.WriteAllText(_script + ".on", "");
        Assert.Equal(ResourceCondition.Running, control.Probe(default)!.Condition);
        Break(5);
        Assert.NotNull(control.Clear(out _, default));
    }

    [Fact]
    public void A_start_that_misses_a_tool_half_way_needs_a_real_stop()
    {
        var control = Control("ocf");
        _folder.Script("resource.d/test/Thing", "test $1 != start || touch $0.on; test -e $0.on && exit 5; exit 7");
        Assert.NotNull(control.Start());
        Assert.NotNull(control.Stop(default));
    }

    public void Dispose()
    {
        _folder.Dispose();
        _kernel.Dispose();
    }

    /// <param name="code">What every call ends with from now on; null: the script is removed.</param>
    private void Break(int? code)
    {
        if (code is null)
            File.Delete(_script);
        else
            _folder.Script("resource.d/test/Thing", $"exit {code}");
    }

    /// <param name="stopTimeoutMs">Short by default: a stop that fails is repeated until its timeout.</param>
    private ResourceControl Control(string kind, int stopTimeoutMs = 500)
    {
        _script = _folder.Script("resource.d/test/Thing",
            "case $1 in start) touch $0.on;; stop) rm -f $0.on;; monitor) test -e $0.on || exit 7;; status) test -e $0.on || exit "
                + "3;; esac");
        Resource resource = kind == "ocf"
            ? new OcfResource { Name = "thing", Provider = "test", Type = "Thing", StopTimeoutMs = stopTimeoutMs }
            : new LsbResource { Name = "thing", Script = _script, StopTimeoutMs = stopTimeoutMs };
        return new ResourceControl(resource,
            ResourceKinds.Of(resource, new KindSurroundings(_kernel, "a", 3) { OcfRoot = _folder.Path })!, _history);
    }
}
