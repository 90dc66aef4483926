using System.Diagnostics;

namespace ClusterPortal.Agent.Host.Tests.Fencing;

/// <summary>A server with a management card and two power supplies, judged by what the switches did.</summary>
public sealed class FenceLevelTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly StandInDevice _ipmi;
    private readonly StandInDevice _left;
    private readonly StandInDevice _right;

    public FenceLevelTests() =>
        (_ipmi, _left, _right) = (new(_folder, name: "ipmi"), new(_folder, name: "pdu-a"), new(_folder, name: "pdu-b"));

    [FoundFact(StandInDevice.Library)]
    public async Task After_a_failed_level_both_supplies_are_off_before_either_is_on()
    {
        _ipmi.Break();
        Assert.Null(await FenceAsync(["ipmi"], ["pdu-a", "pdu-b"]));
        Assert.Equal(["pdu-a off", "pdu-b off", "pdu-a on", "pdu-b on"], StandInDevice.AllSwitched(_folder));
    }

    [FoundFact(StandInDevice.Library)]
    public async Task One_supply_of_two_is_not_enough_and_is_restored_when_a_later_level_succeeds()
    {
        _right.Break();
        var refusal = await FenceAsync(["pdu-a", "pdu-b"]);
        Assert.Matches("^pdu-b: off: .*the relay is stuck.*; pdu-a has succeeded and stays off$", refusal);
        Assert.Null(await FenceAsync(["pdu-a", "pdu-b"], ["ipmi"]));
        Assert.Equal(["pdu-a off", "ipmi off", "pdu-a on", "ipmi on"], StandInDevice.AllSwitched(_folder));
    }

    [FoundFact(StandInDevice.Library)]
    public async Task Two_supplies_that_are_only_cycled_never_count()
    {
        var refusal = await Fencer.FenceAsync(
            [_left.With() with { AgentAction = "reboot" }, _right.With() with { AgentAction = "reboot" }], [["pdu-a", "pdu-b"]]);
        Assert.Contains("cannot be off at the same time", refusal, StringComparison.Ordinal);
        Assert.Empty(StandInDevice.AllSwitched(_folder));
    }

    [Fact]
    public async Task The_delay_of_the_target_replaces_that_of_the_device()
    {
        var device = _ipmi.With() with
        {
            Agent = "/bin/true",
            AgentAction = "reboot",
            DelayMs = 600_000,
            NodeDelaysMs = new Dictionary<string, int> { ["b"] = 500 },
        };
        var waited = Stopwatch.StartNew();
        Assert.Null(await Fencer.FenceAsync([device]));
        Assert.True(waited.ElapsedMilliseconds >= 490);
    }

    [FoundFact(StandInDevice.Library)]
    public async Task A_request_that_is_withdrawn_in_its_delay_switches_nothing_on_any_level()
    {
        var refusal = await Fencer.FenceAsync(
            [_ipmi.With() with { DelayMs = 600_000 }, _left.With()], meanwhile: runner => runner.Withdraw("b"));
        Assert.Equal("its heartbeats still arrive", refusal);
        Assert.Empty(StandInDevice.AllSwitched(_folder));
    }

    [FoundFact(StandInDevice.Library)]
    public async Task A_request_that_has_cut_one_supply_is_completed_although_it_is_withdrawn()
    {
        var refusal = await Fencer.FenceAsync([_left.With(), _right.With()], [["pdu-a", "pdu-b"]], meanwhile: runner =>
        {
            Wait.Until(() => StandInDevice.AllSwitched(_folder).Contains("pdu-a off"), () => "the first supply stays on");
            runner.Withdraw("b");
        });
        Assert.Null(refusal);
        Assert.Equal(["pdu-a off", "pdu-b off", "pdu-a on", "pdu-b on"], StandInDevice.AllSwitched(_folder));
    }

    public void Dispose() => _folder.Dispose();

    private Task<string?> FenceAsync(params string[][] levels) => Fencer.FenceAsync([_ipmi.With(), _left.With(), _right.With()], levels);
}
