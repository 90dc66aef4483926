using ClusterPortal.Agent.Host.Tests.Programs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Fencing;

/// <summary>Agents that differ from a power switch, most of them the distribution's own.</summary>
public sealed class FenceActionTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    [FoundFact(StandInDevice.Library)]
    public async Task An_agent_without_status_is_judged_by_its_off()
    {
        var device = new StandInDevice(_folder, trait: "no_status");
        Assert.Null(await Fencer.FenceAsync([device.With()]));
        Assert.Equal(["off b", "on b"], device.Switched);
    }

    [FoundFact("/usr/sbin/fence_heuristics_ping")]
    public async Task A_heuristic_lets_its_level_go_ahead_and_alone_fences_nothing()
    {
        var power = new StandInDevice(_folder);
        var ping = Device("fence_heuristics_ping", ("ping_targets", "127.0.0.1"), ("ping_count", "1"), ("ping_good_count", "1"));
        Assert.Contains("switches nothing off", await Fencer.FenceAsync([ping]), StringComparison.Ordinal);
        Assert.Null(await Fencer.FenceAsync([ping, power.With()], [[ping.Name, "switch"]]));
        Assert.Equal(["off b", "on b"], power.Switched);
    }

    [Theory]
    [InlineData("fence_kdump", null, "nodename=7 action=off")]
    [InlineData("fence_rcd_serial", null, "nodename=7 action=reboot")]
    [InlineData("fence_ovh", "none", "nodename=b action=off")]
    [InlineData("fence_pve", null, "plug=7 action=off")]
    [InlineData("fence_scsi", "key", "key=7 nodename=b action=off")]
    [Trait("Suite", "extended")]
    public async Task The_metadata_of_the_real_agent_decides_what_is_sent(string agent, string? plugParameter, string sent)
    {
        var script = _folder.Script("recorder", $$"""
            text=$(cat); [ "$text" != action=metadata ] || exec /usr/sbin/{{agent}} -o metadata
            echo $text >> $0.log; case $text in *action=status) exit 2;; esac
            """);
        var device = Device(script) with { Plugs = new Dictionary<string, string> { ["b"] = "7" }, PlugParameter = plugParameter };
        Assert.Null(await Fencer.FenceAsync([device]));
        Assert.Equal(sent, File.ReadLines(script + ".log").First().Replace("disable_timeout=true ", "", StringComparison.Ordinal));
    }

    [RootFact]
    public async Task Sbd_resets_the_node_and_does_not_clear_the_message()
    {
        var sbd = _folder.Script("sbd", """
            case $3 in list) printf '0\tb\tclear\n';; dump) echo 'Timeout (msgwait)  : 1';; message) echo "$4 $5" >> $0.log;; esac
            """);
        Assert.Null(await Fencer.FenceAsync([Device("fence_sbd", ("sbd_path", sbd), ("devices", ReservedDisk.BlockNode(_folder)))]));
        Assert.Equal(["b reset"], File.ReadAllLines(sbd + ".log"));
    }

    /// <summary>The agent is the real one, but for its default power_timeout: 1 s instead of 30 s.</summary>
    [RootFact]
    public async Task Sbd_may_outlast_the_agents_own_timeout_unless_the_device_sets_it()
    {
        var agent = _folder.Script("fence_sbd", """
            exec /usr/bin/python3 -c 'exec(open("/usr/sbin/fence_sbd").read().replace("= \"30\"", "= \"1\""))'
            """);
        var disk = ReservedDisk.BlockNode(_folder);
        // Whatever its timeout, the library waits for 5 s.
        var (slow, hung) = (Sbd("slow", 7), Sbd("hung", 50));
        var refusals = await Task.WhenAll(
            Fence(slow), Fence(slow, ("login_timeout", "9")), Fence(hung, ("power-timeout", "1")), Fence(hung, ("disable_timeout", "0")));
        Assert.All(refusals[..2], Assert.Null);
        Assert.All(refusals[2..], refusal => Assert.Contains("Connection timed out", refusal, StringComparison.Ordinal));

        string Sbd(string name, int wait) => _folder.Script(name, $"""
            case $3 in list) printf '0\tb\tclear\n';; dump) echo 'Timeout (msgwait)  : {wait}';; message) exec sleep {wait};; esac
            """);

        Task<string?> Fence(string sbd, params (string, string)[] more) =>
            Fencer.FenceAsync([Device(agent, [("sbd_path", sbd), ("devices", disk), .. more])]);
    }

    [FoundFact(StandInDevice.Library)]
    public async Task A_switch_that_reboots_by_a_power_cycle_starts_the_node_again()
    {
        var device = new StandInDevice(_folder, trait: "method");
        Assert.Null(await Fencer.FenceAsync([device.With(("method", "cycle"))]));
        Assert.Equal(["off b", "on b"], device.Switched);
    }

    [RootFact]
    public async Task A_missing_key_counts_as_fenced_only_when_the_fencing_node_is_registered()
    {
        var disk = new ReservedDisk(_folder);
        Assert.Equal("disk: a is not unfenced itself, so it cannot keep another node out", await Fencer.FenceAsync([disk.Device]));
        await File.WriteAllTextAsync(Path.Combine(disk.KeyFolder, "a1"), "");
        Assert.Null(await Fencer.FenceAsync([disk.Device]));
    }

    public void Dispose() => _folder.Dispose();

    private static FenceDevice Device(string agent, params (string Name, string Value)[] parameters) => new()
    {
        Name = "device",
        Agent = agent,
        Nodes = ["b"],
        Attempts = 1,
        Parameters = parameters.ToDictionary(p => p.Name, p => p.Value, StringComparer.Ordinal),
    };
}
