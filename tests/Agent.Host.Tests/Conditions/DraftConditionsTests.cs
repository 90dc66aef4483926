using ClusterPortal.Agent.Host.Inspection.Readiness;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Conditions;

public sealed class DraftConditionsTests
{
    [Theory]
    [InlineData(true, "word", 1)]
    [InlineData(null, "word", 0)]
    [InlineData(true, TopologyDiff.Blot, 0)]
    public async Task A_command_check_is_tried_only_where_a_script_would_be(bool? runsPrograms, string argument, int tried)
    {
        using var kernel = new MemoryKernel(TimeProvider.System);
        var check = new HealthCheck { Type = CheckType.Command, Command = ["/bin/true", argument] };
        var condition = new CheckCondition { Name = "app", Check = check, TimeoutMs = 3_000 };
        var draft = new DraftCheck([], [], []) { Conditions = [new("", "vip", condition)], RunsPrograms = runsPrograms };

        var results = await DraftConditions.TryAsync(draft, kernel);

        Assert.Equal(tried, results.Count(one => one.Result is { Kind: "check", State: ConditionState.Passing }));
    }
}
