using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Host.Resources;
using ClusterPortal.Agent.Host.Resources.Kinds;
using ClusterPortal.Agent.Host.Tests.Programs;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Resources;

/// <summary>Real scripts, honest ones and liars.</summary>
public sealed class ResourceControlTests : IDisposable
{
    private const string Honest = "case $1 in start) touch $0.on;; stop) rm -f $0.on;; status|monitor) test -e $0.on || exit 3;; esac";
    private readonly TemporaryFolder _folder = new();
    private readonly MemoryKernel _kernel = new(TimeProvider.System);

    [Fact]
    public void A_failed_start_keeps_the_keys_of_its_nested_messages()
    {
        var failure = Control(new CommandResource { Name = "gone", Start = ["/no/such/program"], Stop = ["/bin/true"] }).Start()!;
        Assert.Equal("/no/such/program: there is no program /no/such/program on this node", failure.ToString());
        var report = new ResourceReport { Resource = "gone", Group = "g", Detail = Sentence.Text(failure) };
        var expected = ((Sentence)$"there is no program {"x"} on this node").ToKeyed().Key;
        Assert.Equal(["frame.detail", expected!], Keys(report.KeyedDetail!));
    }

    [Fact]
    public void An_honest_script_runs_and_stops()
    {
        var script = Lsb(Honest, stopTimeout: 60_000);
        Assert.Null(script.Start());
        Assert.Equal(ResourceCondition.Running, script.Ask(default)!.Condition);
        Assert.Null(script.Stop(default));
        Assert.Null(script.Stop(default));
        Assert.Equal(ResourceCondition.Stopped, script.Ask(default)!.Condition);
    }

    [Fact]
    public void A_script_that_says_started_and_does_not_run_has_not_started() =>
        Assert.Equal("its start succeeded, but then its status was: 3 (not running)",
            Lsb("test $1 != status || exit 3", startTimeout: 3_000).Start()?.ToString());

    [Theory]
    [InlineData(3)]
    [InlineData(4)]
    public void A_daemon_that_shows_in_its_status_only_later_has_started(int meanwhile) => Assert.Null(
        Lsb($"case $1 in start) : > $0.calls;; status) echo >> $0.calls; test $(wc -l < $0.calls) -gt 3 || exit {meanwhile};; esac")
            .Start()?.ToString());

    [Fact]
    public void A_script_that_says_stopped_and_still_runs_has_not_stopped() =>
        Assert.Equal("its stop succeeded, but then its status was: 0 (running)", Lsb("exit 0").Stop(default)?.ToString());

    [Fact]
    public void A_stop_that_failed_and_left_nothing_running_is_a_stop() =>
        Assert.Null(Lsb("test $1 != status || exit 3; exit 1", stopTimeout: 60_000).Stop(default));

    [Fact]
    public void A_stop_that_fails_once_is_tried_again() =>
        Assert.Null(Lsb("case $1 in stop) test -e $0.tried && touch $0.off; touch $0.tried; exit 1;; status) test ! -e $0.off || exit 3;; esac", stopTimeout: 60_000).Stop(default));

    [Fact]
    public void A_status_that_hangs_proves_nothing()
    {
        var refusal = Lsb("test $1 != status || sleep 300", monitorTimeout: 500).Stop(default);
        Assert.Contains("took longer than 500 ms", refusal?.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_stop_that_took_too_long_is_no_stop()
    {
        var refusal = Lsb("test $1 != stop || sleep 300", stopTimeout: 1_000).Stop(default);
        Assert.Contains("took longer than", refusal?.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_commands_monitor_that_hangs_proves_nothing()
    {
        var script = _folder.Script("service", "test $1 != monitor || sleep 300");
        var command = Control(new CommandResource { Name = "c", Start = [script, "start"], Stop = [script, "stop"], Monitor = [script, "monitor"], StopTimeoutMs = 1_000, MonitorTimeoutMs = 500 });
        Assert.Contains("took longer than 500 ms", command.Stop(default)?.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void The_monitor_of_a_command_may_know_no_more_than_that_it_is_not_well()
    {
        var script = _folder.Script("service", "case $1 in monitor) exit 1;; stop) touch $0.stopped;; esac");
        var command = Control(new CommandResource { Name = "c", Start = [script, "start"], Stop = [script, "stop"], Monitor = [script, "monitor"] });
        Assert.Null(command.Clear(out _, default));
        Assert.True(File.Exists(script + ".stopped"));
    }

    [Fact]
    public void A_route_is_added_and_removed()
    {
        var route = Control(new RouteResource { Name = "r", Destination = "198.51.100.0/24", Via = "192.0.2.1" });
        Assert.Null(route.Start());
        Assert.Equal("198.51.100.0/24 via 192.0.2.1", Assert.Single(_kernel.Routes.List()).ToString());
        Assert.Null(route.Stop(default));
        Assert.Empty(_kernel.Routes.List());
    }

    [Fact]
    [Trait("Needs", "/run")]
    public void An_OCF_agent_gets_the_environment_of_the_API()
    {
        _folder.Script("resource.d/test/Thing", "env > $0.$1; case $1 in start) touch $0.on;; stop) rm -f $0.on;; monitor) test -e $0.on || exit 7;; esac");
        var agent = Control(new OcfResource { Name = "thing1", Provider = "test", Type = "Thing", OnEveryMember = true, StartTimeoutMs = 45_000, Parameters = new Dictionary<string, string> { ["device"] = "a b" } });
        Assert.Null(agent.Start());
        var environment = File.ReadAllLines(_folder["resource.d/test/Thing.start"]);
        foreach (var expected in new[]
        {
            "OCF_ROOT=" + _folder.Path, "OCF_RESOURCE_INSTANCE=thing1", "OCF_RESOURCE_PROVIDER=test", "OCF_RESOURCE_TYPE=Thing", "OCF_RESKEY_device=a b", "OCF_RESKEY_CRM_meta_timeout=45000",
            "OCF_RESKEY_CRM_meta_name=start", "OCF_RESKEY_CRM_meta_on_node=a", "OCF_RESKEY_CRM_meta_clone_max=3", "HA_RSCTMP=/run/resource-agents",
        })
            Assert.Contains(expected, environment);
        // The question after the start is a probe, the monitor's is not.
        Assert.Contains("OCF_RESKEY_CRM_meta_interval=0", File.ReadAllLines(_folder["resource.d/test/Thing.monitor"]));
        Assert.Equal(ResourceCondition.Running, agent.Ask(default)!.Condition);
        Assert.Contains("OCF_RESKEY_CRM_meta_interval=10000", File.ReadAllLines(_folder["resource.d/test/Thing.monitor"]));
        Assert.Null(agent.Stop(default));
    }

    /// <summary>The distribution's own agent, as it is.</summary>
    [FoundFact("/usr/lib/ocf/resource.d/heartbeat/Dummy")]
    public void The_distributions_Dummy_runs_and_stops()
    {
        var resource = new OcfResource { Name = "dummy", Type = "Dummy", Parameters = new Dictionary<string, string> { ["state"] = _folder["state"] } };
        var dummy = new ResourceControl(resource, ResourceKinds.Of(resource, new KindSurroundings(_kernel, "a", 3))!);
        Assert.StartsWith("7 (not running)", dummy.Ask(default)!.Detail.ToString(), StringComparison.Ordinal);
        Assert.Null(dummy.Start());
        Assert.True(File.Exists(_folder["state"]));
        Assert.Null(dummy.Stop(default));
        Assert.False(File.Exists(_folder["state"]));
    }

    /// <summary>After Apache's error, this agent logs two lines a second until its time is over.</summary>
    [FoundFact("/usr/lib/ocf/resource.d/heartbeat/apache")]
    public void A_start_of_the_distributions_apache_that_times_out_gives_Apaches_error()
    {
        var file = _folder["apache2.conf"];
        File.WriteAllLines(file, ["Listen 127.0.0.1:8081", $"PidFile {_folder["pid"]}"]);
        var parameters = new Dictionary<string, string> { ["configfile"] = file, ["httpd"] = "/usr/sbin/apache2" };
        var resource = new OcfResource { Name = "web", Type = "apache", Parameters = parameters, StartTimeoutMs = 10_000 };
        var apache = new ResourceControl(resource, ResourceKinds.Of(resource, new KindSurroundings(_kernel, "a", 3))!);

        Assert.Contains("ERROR: AH00534: apache2: Configuration error: No MPM loaded.", apache.Start()!.ToString());
    }

    public void Dispose()
    {
        _folder.Dispose();
        _kernel.Dispose();
    }

    private static IEnumerable<string> Keys(KeyedMessage message) =>
        (message.Args ?? []).SelectMany(Keys).Prepend(message.Key).OfType<string>();

    private ResourceControl Lsb(string text, int stopTimeout = 1_000, int monitorTimeout = 60_000, int startTimeout = 60_000) =>
        Control(new LsbResource { Name = "s", Script = _folder.Script("script", text), StartTimeoutMs = startTimeout, StopTimeoutMs = stopTimeout, MonitorTimeoutMs = monitorTimeout });

    private ResourceControl Control(Resource resource) => new(resource, ResourceKinds.Of(resource, new KindSurroundings(_kernel, "a", 3) { OcfRoot = _folder.Path })!);
}
