using ClusterPortal.Agent.Host.Resources;
using ClusterPortal.Agent.Host.Resources.Kinds;
using ClusterPortal.Agent.Host.Tests.Programs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Resources;

/// <summary>Each stop of an OCF agent is followed by a status call.</summary>
[Trait("Needs", "/run")]
public sealed class OcfStopTests : IDisposable
{
    private const string Honest = "test $1 != monitor || grep -q start $0.calls || exit 7";

    private static readonly OcfResource Thing = new() { Name = "thing", Provider = "test", Type = "Thing", MonitorIntervalMs = 600_000 };

    private readonly TemporaryFolder _folder = new();
    private readonly MemoryKernel _kernel = new(TimeProvider.System);
    private string _script = "";

    private string Calls => string.Join(' ', File.ReadLines(_script + ".calls"));

    [Fact]
    public void The_status_after_a_stop_also_serves_the_next_start()
    {
        var control = Control(Thing, Honest);
        Assert.Null(control.Stop(CancellationToken.None));
        Assert.Null(control.Launch());
        Assert.Equal("stop monitor start", Calls);
    }

    [Fact]
    public void A_false_stop_is_refused()
    {
        Assert.NotNull(Control(Thing with { StopTimeoutMs = 1_000 }, "exit 0").Stop(CancellationToken.None));
        Assert.EndsWith("monitor", Calls, StringComparison.Ordinal);
    }

    [Fact]
    public void After_a_failed_stop_only_the_status_counts()
    {
        var control = Control(Thing with { StopTimeoutMs = 600_000 }, "case $(wc -l <$0.calls) in 1) exit 1;; 6) exit 7;; esac");
        Assert.Null(control.Stop(CancellationToken.None));
        Assert.Equal("stop monitor stop monitor stop monitor", Calls);
    }

    [Fact]
    public void The_stop_of_a_leftover_is_verified()
    {
        Assert.Null(Control(Thing, "test $(wc -l <$0.calls) != 3 || exit 7").Clear(out _, CancellationToken.None));
        Assert.Equal("monitor stop monitor", Calls);
    }

    public void Dispose()
    {
        _kernel.Dispose();
        _folder.Dispose();
    }

    private ResourceControl Control(OcfResource resource, string text)
    {
        Directory.CreateDirectory(_folder["resource.d/test"]);
        _script = _folder.Script("resource.d/test/" + resource.Type, "echo $1 >>$0.calls; " + text);
        var around = new KindSurroundings(_kernel, "a", 3) { OcfRoot = _folder.Path };
        return new ResourceControl(resource, ResourceKinds.Of(resource, around)!);
    }
}
