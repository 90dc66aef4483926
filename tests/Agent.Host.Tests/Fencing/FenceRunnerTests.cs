using System.Text.Json;
using ClusterPortal.Agent.Host.Resources.Fencing;
using ClusterPortal.Agent.Host.Tests.Programs;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterPortal.Agent.Host.Tests.Fencing;

public sealed class FenceRunnerTests : IDisposable
{
    /// <summary>An agent as the API has it, with a machine that is a file: on while it is there.</summary>
    private const string Honest = """
        echo "args:$*" >> $0.log; while read line; do echo "$line" >> $0.log; eval "$(echo "$line" | sed 's/=\(.*\)/="\1"/')"; done
        case $action in
          metadata) echo '<resource-agent><parameters><parameter name="action"/><parameter name="plug"/><parameter name="password"/><parameter name="ip"/></parameters></resource-agent>';;
          off) rm -f $0.on;; on) touch $0.on;; status) test -e $0.on || exit 2;;
        esac
        """;

    private readonly TemporaryFolder _folder = new();
    private readonly FenceRunner _runner = new(NullLogger<FenceRunner>.Instance);

    [Fact]
    public async Task A_node_is_switched_off_and_on_again_and_secrets_travel_on_standard_input()
    {
        var agent = _folder.Script("agent", Honest);
        File.WriteAllText(agent + ".on", "");
        var device = Device("ipmi", agent) with
        {
            Parameters = new Dictionary<string, string> { ["password"] = "se cret", ["ip"] = "192.0.2.9", ["pcmk_reboot_timeout"] = "9", ["unheard"] = "of" },
            Plugs = new Dictionary<string, string> { ["b"] = "outlet7" },
        };
        Assert.Null(await FenceAsync(device));
        Wait.Until(() => File.Exists(agent + ".on"));
        var log = File.ReadAllLines(agent + ".log");
        Assert.All(log.Where(l => l.StartsWith("args:", StringComparison.Ordinal)), l => Assert.Equal("args:", l));
        Assert.Equal(["metadata", "off", "status", "on"], log.Where(l => l.StartsWith("action=", StringComparison.Ordinal)).Select(l => l[7..]));
        Assert.Contains("password=se cret", log);
        Assert.Contains("plug=outlet7", log);
        Assert.DoesNotContain(log, l => l.StartsWith("pcmk_", StringComparison.Ordinal) || l.StartsWith("unheard", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_device_that_says_done_while_its_status_is_on_is_not_believed_and_the_next_one_is_tried()
    {
        var liar = Device("liar", _folder.Script("liar", "cat > /dev/null; exit 0"));
        Assert.Equal("liar: the fence agent reported success, but the status is still on", await FenceAsync(liar));
        Assert.Null(await FenceAsync(liar, Device("honest", _folder.Script("honest", Honest))));
    }

    [Fact]
    public async Task What_a_device_says_is_told_without_its_secrets()
    {
        var refusal = await FenceAsync(Device("d", _folder.Script("chatty", "cat >&2; exit 1")) with { Parameters = new Dictionary<string, string> { ["password"] = "geheim", ["ip"] = "192.0.2.9" } });
        Assert.Contains("password=*** ip=192.0.2.9", refusal, StringComparison.Ordinal);
        Assert.DoesNotContain("geheim", refusal, StringComparison.Ordinal);
        var keyed = JsonSerializer.Serialize(KeyedText.Of(refusal));
        Assert.Contains("password=***", keyed, StringComparison.Ordinal);
        Assert.DoesNotContain("geheim", keyed, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_without_a_device_cannot_be_fenced() => Assert.Equal("no fence device can fence b", await FenceAsync());

    /// <summary>The distribution's own agent, as it is: its machine is a file with one word.</summary>
    [FoundFact("/usr/sbin/fence_dummy")]
    public async Task The_distributions_fence_dummy_is_switched_off()
    {
        File.WriteAllText(_folder["status"], "on");
        var device = Device("dummy", "fence_dummy") with { Action = FenceAction.Off, Parameters = new Dictionary<string, string> { ["status_file"] = _folder["status"] } };
        Assert.Null(await FenceAsync(device));
        Assert.Equal("off", File.ReadAllText(_folder["status"]));
    }

    [Fact]
    public void A_watch_finds_out_which_devices_would_not_answer()
    {
        using var watch = new FenceWatch("a", TimeProvider.System, () => { });
        watch.Follow(Topology([Device("good", _folder.Script("good", Honest)), Device("bad", _folder.Script("bad", "echo no route >&2; exit 1")), Device("own", "/nowhere") with { Nodes = ["a"] }]));
        Wait.Until(() => watch.Reports.Count > 0);
        Assert.Equal(["good True ", "bad False monitor: no route"], watch.Reports.Select(r => $"{r.Device} {r.Ok} {r.Detail}"));
    }

    public void Dispose()
    {
        _runner.Dispose();
        _folder.Dispose();
    }

    private static FenceDevice Device(string name, string agent) => new() { Name = name, Agent = agent, Nodes = ["b"], Attempts = 1 };

    private static ClusterTopology Topology(IReadOnlyList<FenceDevice> devices) => Samples.Pair() with { FenceDevices = devices };

    private Task<string?> FenceAsync(params FenceDevice[] devices)
    {
        var done = new TaskCompletionSource<string?>(TaskCreationOptions.RunContinuationsAsynchronously);
        _runner.Fence(Topology(devices), "b", refusal => done.SetResult(Sentence.TextOrNull(refusal)));
        return done.Task.WaitAsync(TimeSpan.FromMinutes(3));
    }
}
